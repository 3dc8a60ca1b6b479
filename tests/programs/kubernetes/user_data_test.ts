// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl
import assert from "node:assert/strict";
import { denoClock } from "../../../src/adapters/deno_clock.ts";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { denoRandom } from "../../../src/adapters/deno_random.ts";
import { readTemplates } from "../../../src/assets/templates.ts";
import { createUserData } from "../../../src/runs/user_data.ts";
import { clusterSpec } from "../../../src/spec/cluster_spec.ts";
import { bootRenderer } from "../../support/node/local_scripts.ts";
import { until } from "../../support/until.ts";
import { ApiSite } from "../../support/kubernetes/api_site.ts";
import { assetsIn } from "../../support/kubernetes/master_secrets.ts";

/** The address of the new machine. In this test, it is a second address of the master. */
const newAddress = "10.88.0.30";

/** Names of the API start with this prefix too, for example kubernetes.default.svc. */
const prefix = "kube";

const bundle = "/run/hakube/bundle";
const newScript = `bash ${bundle}/script.sh`;

/** Runs commands on the master that must succeed. @returns their output */
async function expectSuccess(api: ApiSite, commands: string): Promise<string> {
  const { code, stdout } = await api.shell(`(set -e; ${commands})`);
  assert.equal(code, 0, `${commands}\n${stdout}`);
  return stdout;
}

/** Writes user data that is valid for some seconds, and what a new machine writes when it boots with it. */
async function writeUserData(api: ApiSite, seconds: number): Promise<void> {
  const { member, directory } = api.site;
  const { text } = await createUserData(autoscalingSpec(api), seconds / 3600, {
    assets: assetsIn(`${directory}/assets`),
    ports: { clock: denoClock, random: denoRandom, files: denoFiles },
    credentials: new Map(),
  });
  await member.addFile("/run/user-data", new TextEncoder().encode(text));
  await expectSuccess(
    api,
    `rm -rf ${bundle}; source <(sed '$d' /run/user-data); write_bundle
     sed -i '/^node_addresses=/s/${member.address}/${newAddress}/' ${bundle}/script.sh`,
  );
}

function autoscalingSpec({ site: { spec, member } }: ApiSite): ReturnType<typeof clusterSpec> {
  return clusterSpec({
    ...spec.definition,
    masterLoadBalancerAddress: { host: member.address, port: 6443 },
    autoscaling: { namePrefix: prefix, packageManager: "apt" },
  });
}

/** Starts two services that answer new machines, as on two masters. */
async function startServices(api: ApiSite): Promise<void> {
  const spec = autoscalingSpec(api);
  const [master] = spec.nodes;
  assert.ok(master);
  const render = bootRenderer(spec, await readTemplates(denoFiles));
  const bootScript = new TextEncoder().encode(render(master, "ssh-ed25519 AAAA test"));
  await api.site.member.addFile("/run/boot.sh", bootScript);
  await expectSuccess(
    api,
    "bash /run/boot.sh autoscaling_files write; bash /run/boot.sh autoscaling_script >/run/service.sh",
  );
  for (const directory of ["/run/service1", "/run/service2"]) {
    const start = `RUNTIME_DIRECTORY=${directory} setsid bash /run/service.sh`;
    await expectSuccess(api, `mkdir ${directory}; ${start} &>${directory}/log </dev/null &`);
  }
  await until(60, "the permissions for new machines", async () => {
    const { stdout } = await api.call("master", "kubectl_admin get clusterrolebinding");
    return stdout.includes("hakube-autoscaling") ? undefined : stdout;
  });
}

Deno.test("a machine with user data gets certificates for a new name and its own address", async () => {
  await using api = await ApiSite.start();
  const { member } = api.site;
  const bootstrap = "kubeadm init phase bootstrap-token --config=/etc/hakube/kubeadm-init.yaml";
  await expectSuccess(api, `${bootstrap}; bash /run/master.sh disable_join_tokens`);
  await expectSuccess(api, `ip address add ${newAddress}/32 dev lo`);
  await startServices(api);

  await writeUserData(api, 600);
  await expectSuccess(api, `${newScript} request_identity || { cat /run/service*/log; exit 1; }`);
  await expectSuccess(api, `${newScript} has_identity`);
  // The machine may restart before it has its certificates.
  await expectSuccess(api, `rm ${bundle}/secrets/discovery.conf; ${newScript} request_identity`);
  const decisions = await expectSuccess(api, `cat ${bundle}/run.json`);
  const name = /kube[0-9a-f]{8}/.exec(decisions)?.[0] ?? "";
  const user = await expectSuccess(
    api,
    `kubectl --kubeconfig=${bundle}/secrets/discovery.conf auth whoami`,
  );
  assert.match(user, new RegExp(`system:node:${name}\\n.*system:nodes`));
  await expectSuccess(
    api,
    `openssl verify -CAfile /etc/kubernetes/pki/ca.crt -purpose sslserver -verify_ip ${newAddress} \\
      ${bundle}/secrets/node-certificate.pem`,
  );

  const kubeconfig = `KUBECONFIG=${bundle}/secrets/credential.conf`;
  const assertRefused = async (attempt: string, reason: RegExp, environment = kubeconfig) => {
    const { code, stdout } = await api.shell(`${environment} bash /run/intruder.sh ${attempt}`);
    assert.notEqual(code, 0, stdout);
    assert.match(stdout, reason, attempt);
  };
  const node = `{"apiVersion":"v1","kind":"Node","metadata":{"name":"kube-old"}}`;
  await expectSuccess(
    api,
    `bash /run/master.sh kubectl_admin create --filename=- <<<'${node}'`,
  );
  for (const other of ["m0", "w0", "kube-old", name]) {
    await assertRefused(`request_certificate ${other}`, /only for requests to hakube.internal/);
    await assertRefused(`register ${other}`, /forbidden/i);
    await assertRefused(
      `request_identity ${other} ${newAddress}`,
      /must start with kube|has a node with this name|already exists/,
    );
  }
  await assertRefused("kubectl get secrets", /forbidden/i);
  // kubectl would read this name as an option. If the service fails here, it does not answer the next requests.
  const hostile = `sed 's/name: [$]node_name/name: "--frob"/' <<<"$(declare -f create_request)"`;
  await expectSuccess(
    api,
    `source <(sed '$d' ${bundle}/script.sh); source <(${hostile}); create_request`,
  );
  for (const name of ["kube.example.com", "kubernetes.default.svc"]) {
    await assertRefused(`request_identity ${name} ${newAddress}`, /the API has this name/);
  }
  await assertRefused(`request_identity kube-${"x".repeat(48)} ${newAddress}`, /too long/);
  await assertRefused(`request_identity kube-1 ${member.address}`, /another machine has/);
  await assertRefused("request_identity kube-2 127.0.0.1", /no machine with this key/);
  await assertRefused("request_identity kube-3 localhost", /address is not valid/);
  await assertRefused("request_identity kube-4 012.88.0.30", /another machine has/);
  await assertRefused(
    `request_identity kube-5 ${newAddress}`,
    /only machines with the credential/,
    "KUBECONFIG=/run/intruder/join.conf",
  );

  await writeUserData(api, 1);
  await until(30, "the end of the user data", async () => {
    const { stdout } = await api.shell(`${kubeconfig} kubectl get csr`);
    return /Unauthorized|be logged in/.test(stdout) ? undefined : stdout;
  });
  const late = await api.shell(`${newScript} request_identity`);
  assert.equal(late.code, 78);
  assert.match(late.stdout, /this user data has expired/);
});
