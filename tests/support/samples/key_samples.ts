import assert from "node:assert/strict";
import { z } from "zod";
import { fileReferences } from "../../../src/definition/file_references.ts";
import { type JsonPath, valueAt } from "../../../src/definition/json_path.ts";
import { type FileUse, fileUseOf } from "../../../src/definition/keys/file_key.ts";
import { notesOf } from "../../../src/definition/keys/key.ts";
import { formsAt, formsOf, innerSchema } from "../../../src/definition/keys/schema_at.ts";
import { releaseCatalog } from "../../../src/spec/release_catalog.ts";
import { siteCA } from "./site_ca.ts";
import { validHostKey } from "../fakes/valid_definition.ts";

/** Makes a definition for each key of the schema. The value of a key is its example in the reference. */

/** An object of the schema, at one place of a definition. */
export interface SampleObject {
  readonly path: JsonPath;
  /** The smallest definition that has this object. */
  readonly definition: Record<string, unknown>;
  /** Its keys, with their samples. Those that hold other objects are `isParent`. */
  readonly keys: readonly {
    readonly path: JsonPath;
    readonly value: unknown;
    readonly isParent: boolean;
  }[];
}

const node = (nodeName: string, end: number) => ({
  nodeName,
  privateIP: `10.88.0.${end}`,
  sshHostKey: validHostKey,
});
const chart = { name: "web", chart: "./chart" };
const recipient = "age1090zxhmgct6vny3d433sltn77qq2e25ksph54dwatk5tlpu9epsqwhkf2g";

/** The names in maps, by the key of the map. */
const entryNames: Record<string, string> = {
  files: "/etc/site.conf",
  manifests: "flannel",
  images: "registry.k8s.io",
};

/** What an object needs besides its required keys, by its path. */
const surroundings: Record<string, object> = {
  "addons.0": { addons: [chart] },
  "addons.0.chart": {
    addons: [{
      name: "web",
      chart: {
        repository: "https://charts.example",
        name: "web",
        version: "1.0.0",
        sha256: "1".repeat(64),
      },
    }],
  },
  "addons.0.manifest": {
    addons: [{
      name: "web",
      manifest: { url: "https://files.example/a.yaml", sha256: "1".repeat(64) },
    }],
  },
  "loadBalancer": { loadBalancer: { type: "keepalived" } },
  "mirrors.helmReleases": { addons: [chart] },
  "mirrors.helmReleases.sha256": { addons: [chart] },
};

/** Other keys that have to be there, or to be absent, before a key can get its sample. */
const besides: Record<string, object> = {
  "podNetwork.sha256": {
    podNetwork: { provider: "flannel", version: "0.99.0", sha256: "2".repeat(64) },
  },
  "oidc-ca-file": {
    kubeadm: {
      clusterConfiguration: {
        apiServer: {
          extraArgs: [
            { name: "oidc-issuer-url", value: "https://login.example" },
            { name: "oidc-client-id", value: "kubernetes" },
          ],
        },
      },
    },
  },
  "replaceKubeProxy": { podNetwork: { provider: "cilium" } },
  "etcdVersion": {
    mirrors: { etcdReleases: { url: "https://files.example", sha256: { amd64: "1".repeat(64) } } },
  },
  "helmVersion": { addons: [chart] },
  "addons.0.manifest": { addons: [{ name: "web" }] },
  "cloudProviderConfig": { hooks: { cloudProvider: "external" } },
  "cloudControllerManager": { hooks: { cloudProvider: "external" } },
  "chart.url": {
    addons: [{
      name: "web",
      chart: { url: "https://charts.example/a.tgz", sha256: "1".repeat(64) },
    }],
  },
  "proxy.noProxy": { proxy: { https: "http://proxy.example:3128" } },
};

/** Where the example does not work as it stands, by the end of the path. */
const values: Record<string, unknown> = {
  "recipient": recipient,
  "recipients": [recipient],
  "credentialsFile": "./site.login",
  "ca": "./ca.pem",
  "trustedCAs": ["./ca.pem"],
  "addons.0.values": "./values.yaml",
  "addons.0.chart": "./chart",
  "addons.0.manifest": "./web.yaml",
  "podNetwork.provider": "./hooks/network.sh",
  "host.files": { "/etc/site.conf": "./multipath.conf" },
  "hooks.networkProvider": "./hooks/network.sh",
  "hooks.cloudControllerManager": "./hooks/cloud.sh",
};

const apiFile = (kind: string, rest: string) =>
  `apiVersion: apiserver.config.k8s.io/v1\nkind: ${kind}\n${rest}\n`;
const configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: web }\n";

/** The files that the samples name. */
export const sampleFiles: Readonly<Record<string, string>> = {
  "site.login": "user:first-token",
  "ca.pem": siteCA,
  "login-ca.pem": siteCA,
  "multipath.conf": "defaults {}\n",
  "cloud.conf": "[Global]\n",
  "values.yaml": "replicas: 2\n",
  "web.secret.yaml": "password: a-long-secret-word\n",
  "wg0.key": "a-long-secret-key\n",
  "web.yaml": configMap,
  "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
  "chart/templates/web.yaml": configMap,
  ...Object.fromEntries(
    ["time-server", "report", "network", "cloud"].map((
      name,
    ) => [`hooks/${name}.sh`, `echo ${name}\n`]),
  ),
  "oidc.yaml": apiFile("AuthenticationConfiguration", "jwt: []"),
  "authorizers.yaml": apiFile(
    "AuthorizationConfiguration",
    "authorizers: [{ type: Node, name: node }, { type: RBAC, name: rbac }]",
  ),
  "admission.yaml": apiFile("AdmissionConfiguration", "plugins: []"),
  "tracing.yaml": apiFile("TracingConfiguration", "samplingRatePerMillion: 1"),
  "audit.yaml": "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata }]\n",
  "check.sh": "kubectl get nodes\n",
  "site.tar": "a pack",
};

/** Finds the entry of a table whose name is the longest end of this path. */
export function entryFor<Row>(
  table: Readonly<Record<string, Row>>,
  path: JsonPath,
): Row | undefined {
  return path.map((_, start) => table[path.slice(start).join(".")]).find((one) =>
    one !== undefined
  );
}

/** Returns a copy with this value at this path. */
export function withValue<Whole>(whole: Whole, [first, ...rest]: JsonPath, value: unknown): Whole {
  if (first === undefined) return value as Whole;
  const copy = Object.assign(typeof first === "number" ? [] : {}, whole);
  return Object.assign(copy, { [first]: withValue(valueAt(copy, [first]), rest, value) });
}

/** Lists all objects of the schema, beginning with the definition itself. */
function sampleObjects(
  path: JsonPath = [],
  around: Record<string, unknown> = {
    masters: [node("m0", 10)],
    workers: [node("w0", 20), node("w1", 21)],
  },
): SampleObject[] {
  return formsAt(path).flatMap((form): SampleObject[] => {
    if (form instanceof z.ZodArray) return sampleObjects([...path, 0], around);
    if (form instanceof z.ZodRecord) {
      return sampleObjects([...path, entryFor(entryNames, path) ?? "entry"], around);
    }
    if (
      !(form instanceof z.ZodObject) || !Object.values(form.shape).some((key) => "notes" in key)
    ) return [];
    const definition = completed(form, path, { ...around, ...surroundings[path.join(".")] });
    const keys = Object.entries(form.shape).map(([name, schema]) => {
      const inner = sampleObjects([...path, name], definition);
      return {
        path: [...path, name],
        value: sampleOf(schema, [...path, name]),
        isParent: inner.length > 0,
        inner,
      };
    });
    return [{ path, definition, keys }, ...keys.flatMap(({ inner }) => inner)];
  });
}

/** A key of the schema, its sample, and a definition that can get it. */
export type SampleKey = SampleObject["keys"][number] & Pick<SampleObject, "definition">;

/** Lists all keys of the schema. */
export function sampleKeys(): SampleKey[] {
  return sampleObjects().flatMap(({ keys, definition }) =>
    keys.map((key) => ({
      ...key,
      definition: { ...withoutSource(definition, key.path), ...entryFor(besides, key.path) },
    }))
  );
}

/** In `host.files`, `secretFile` takes the place of `source`. */
function withoutSource(
  definition: SampleObject["definition"],
  path: JsonPath,
): SampleObject["definition"] {
  const isSecret = path.includes("host") && path.at(-1) === "secretFile";
  return isSecret
    ? { ...withValue(definition, path.slice(0, -2), {}), autoscaling: undefined }
    : definition;
}

/** The first of {@link sampleFiles} that is at this path, or below it. */
export function sampleFileAt(reference: string): string {
  return Object.keys(sampleFiles).find((name) => `./${name}`.startsWith(reference)) ??
    reference.slice(2);
}

/** Lists the keys that can name a file, each with a definition in which it does. */
export function sampleFileKeys(): {
  path: JsonPath;
  use: FileUse;
  definition: SampleKey["definition"];
  name: string;
}[] {
  return sampleKeys().flatMap(({ path, value, definition: before }) => {
    const inside = formsAt(path).flatMap((form) =>
      form instanceof z.ZodObject ? [] : formsOf(innerSchema(form, 0) ?? form)
    );
    if (!inside.some(fileUseOf)) return [];
    const definition = withValue(before, path, value);
    const use = fileReferences(definition).find((one) =>
      path.every((part, index) => one.path[index] === part)
    );
    assert.ok(use, `the sample of ${path.join(".")} names no file`);
    return [{ path: use.path, use, definition, name: sampleFileAt(use.reference) }];
  });
}

function sampleOf(schema: z.ZodType, path: JsonPath): unknown {
  const notes = notesOf(schema, releaseCatalog);
  return entryFor(values, path) ?? notes?.example ?? notes?.default;
}

/** Adds the keys that an object must have. A mirror is of no use without its address. */
function completed(
  form: z.ZodObject,
  path: JsonPath,
  definition: Record<string, unknown>,
): Record<string, unknown> {
  return Object.entries(form.shape).reduce((whole, [name, schema]) => {
    const own = [...path, name];
    const isNeeded = !(schema instanceof z.ZodOptional) ||
      name === "url" && path[0] === "mirrors" ||
      name === "source";
    if (!isNeeded || valueAt(whole, own) !== undefined) return whole;
    return schema instanceof z.ZodObject
      ? completed(schema, own, whole)
      : withValue(whole, own, sampleOf(schema, own));
  }, definition);
}
