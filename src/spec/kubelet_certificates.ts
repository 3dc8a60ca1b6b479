import type { ClusterDefinition } from "../definition/cluster_definition.ts";
import { errorAt, type FindingAt, warningAt } from "../definition/finding.ts";
import { canonicalFlag } from "../definition/flag_names.ts";
import { type JsonPath, valueAt } from "../definition/json_path.ts";
import { quote } from "../text.ts";

/** Where the step `node-certificate` puts the certificate that hakube signs. */
const signedCertificate = "/var/lib/kubelet/pki/kubelet.crt";

/** A file that the definition names, and the place where it does so. */
interface NamedFile {
  readonly file: string;
  readonly path: JsonPath;
}

/** What a kubelet shows to the API servers; undefined: its default. */
interface ServingPair {
  readonly certificate: NamedFile | undefined;
  readonly key: NamedFile | undefined;
}

/** One for the first master, and one for all other nodes. */
function servingPairs(definition: ClusterDefinition): ServingPair[] {
  return ["initConfiguration", "joinConfiguration"].map((document) => {
    const list = ["kubeadm", document, "nodeRegistration", "kubeletExtraArgs"];
    const named = (flag: string, field: string): NamedFile | undefined => {
      const index = argumentIndex(definition, list, flag);
      const path = index < 0
        ? ["kubeadm", "kubeletConfiguration", field]
        : [...list, index, "value"];
      const file = valueAt(definition, path);
      return typeof file === "string" && file !== "" ? { file, path } : undefined;
    };
    return {
      certificate: named("tls-cert-file", "tlsCertFile"),
      key: named("tls-private-key-file", "tlsPrivateKeyFile"),
    };
  });
}

function argumentIndex(definition: ClusterDefinition, list: JsonPath, name: string): number {
  const entries = valueAt(definition, list);
  return (Array.isArray(entries) ? entries : [])
    .findLastIndex((entry: unknown) => canonicalFlag(valueAt(entry, ["name"])) === name);
}

/** The site's own certificate for kubelets. hakube does not know its CA, so it cannot make API servers check it. */
export function userKubeletCertificate(definition: ClusterDefinition): NamedFile | undefined {
  return servingPairs(definition).map(({ certificate }) => certificate)
    .find((named) => named !== undefined && named.file !== signedCertificate);
}

/** Checks that kubelets start with the certificate that the definition names, and that API servers check it. */
export function checkKubeletCertificate(definition: ClusterDefinition): FindingAt[] {
  const [alone] = servingPairs(definition).flatMap(({ certificate, key }) =>
    certificate !== undefined && key !== undefined ? [] : certificate ?? key ?? []
  );
  if (alone !== undefined) {
    return [errorAt(
      alone.path,
      "harmful-setting",
      `kubelets do not start with only ${quote(alone.file)}`,
      "name both a certificate and its key, or neither",
    )];
  }
  const own = userKubeletCertificate(definition);
  const list = ["kubeadm", "clusterConfiguration", "apiServer", "extraArgs"];
  if (own === undefined || argumentIndex(definition, list, "kubelet-certificate-authority") >= 0) {
    return [];
  }
  return [warningAt(
    own.path,
    "kubelet-certificates",
    `API servers do not check the kubelets, because hakube does not know the CA of ${
      quote(own.file)
    }`,
    "put that CA into /etc/kubernetes/pki on all masters, and name it in the API server's argument " +
      "kubelet-certificate-authority",
  )];
}
