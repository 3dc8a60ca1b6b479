import assert from "node:assert/strict";
import { parse } from "yaml";
import { defaultKubernetes } from "../../../../src/catalog/kubernetes.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { addMachines, gateway, lab, labProgram, onMachine } from "../../cluster/lab.ts";
import { copyOfDistribution } from "../../cluster/outside_network.ts";
import { chartPassword, ChartServers } from "../../../support/servers/chart_servers.ts";
import { outputOf } from "../../../support/run_program.ts";
import { AddonFiles } from "./addon_files.ts";
import { untilHealthyStatus } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";

/** Tests charts that a definition names by repository, name and version. */
export const namedChartScenarios: readonly Scenario[] = [{
  id: "named-charts",
  title: "Charts from a repository and a registry",
  what:
    "`addons add` takes one chart from a Helm repository with a login, and one from a docker-registry with " +
    "tokens. `addons images` renders them before the cluster exists. After `addons outdated` and `addons pin`, " +
    "`apply` updates them. A replaced archive changes nothing. The same definition then installs from a pack, without servers",
  run: testNamedCharts,
}];

const image = `registry.k8s.io/kube-proxy:v${defaultKubernetes}`;
const apply = ["apply", "--render", "--yes", "--accept-new-host-keys"];

const template = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  annotations: { seen: "{{ .Chart.Version }} {{ .Values.title }}" }
spec:
  selector: { matchLabels: { app: {{ .Release.Name }} } }
  template:
    metadata: { labels: { app: {{ .Release.Name }} } }
    spec: { containers: [{ name: main, image: "${image}", command: [sleep, "9999"] }] }
`;

const localFiles = `echo 'title: first' >values.yaml
  mkdir plain overlay
  echo '{ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "plain" } }' | tee plain/a.json >overlay/a.json
  echo '{ resources: [a.json], namePrefix: not- }' >overlay/kustomization.yaml`;

async function testNamedCharts(): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0"]);
  {
    await using files = await AddonFiles.serve(`${admin.directory}/served`);
    await using servers = await ChartServers.start(gateway, [labProgram, "net"]);
    const { masters, mirrors } = admin.definition as { masters: object[]; mirrors: object };
    await admin.redefine({
      masters: masters.map((master) => ({ ...master, schedulable: true })),
      helmVersion: 4,
      mirrors: { ...mirrors, helmReleases: await files.helmReleases(4) },
    });
    await install(admin, servers);
    await update(admin, servers);
    await writePack(admin, files);
    await replaceArchive(admin, servers);
  }
  await installFromPack(admin);
}

async function install(admin: Administrator, servers: ChartServers): Promise<void> {
  const hakube = (line: string) => admin.succeed(...line.split(" "));
  await servers.publish("shop", "1.0.0", template);
  await outputOf(
    ["sh", "-ec", `cp -p "$0/ca.crt" "$0/login" .; ${localFiles}`, servers.directory],
    { cwd: admin.directory },
  );
  const options = "--ca ca.crt --credentials-file login --values values.yaml";
  await hakube(`addons add classic --chart ${servers.repository}/shop ${options}`);
  await hakube(`addons add oci --chart ${servers.registry}/team/shop --version 1.0.0 ${options}`);
  await hakube("addons add plain --manifest plain");
  await hakube("addons images --accept-new-host-keys");
  const { addons } = parse(await Deno.readTextFile(admin.definitionFile));
  assert.deepEqual(addons.map((one: { images: string[] }) => one.images), [[image], [image], []]);
  await hakube("addons add overlay --manifest overlay");
  await hakube("render");
  await Deno.writeTextFile(`${admin.directory}/login`, "lab:mistyped");
  const refused = await admin.fail(7, "preflight", "--json");
  assert.match(
    refused.stdout,
    /index\.yaml: [^\n]*is refused[^]*manifests\/1\.0\.0: [^\n]*is refused/,
  );
  await Deno.writeTextFile(`${admin.directory}/login`, `lab:${chartPassword}`);
  await expectApplied(admin, "1.0.0 first");
  await hakube("addons images overlay");
}

async function update(admin: Administrator, servers: ChartServers): Promise<void> {
  await servers.publish("shop", "1.1.0", template);
  assert.match(
    (await admin.succeed("addons", "outdated")).stdout,
    /classic +1.0.0 +1.1.0\noci +1.0.0 +1.1.0\n/,
  );
  const text = await Deno.readTextFile(admin.definitionFile);
  await Deno.writeTextFile(
    admin.definitionFile,
    text.replaceAll(/(version: "?)1\.0\.0/g, "$11.1.0"),
  );
  await expectWrongChecksum(admin, "1.0.0 first");
  await admin.succeed("addons", "pin", "classic", "oci");
  await expectApplied(admin, "1.1.0 first");
  const search = ["grep", "--recursive", "--files-with-matches", chartPassword];
  const found = await onMachine("m0", ...search, "/var/log", "/var/lib/hakube", "/etc/hakube");
  assert.deepEqual([found.code, found.stdout], [1, ""]);
}

async function writePack(admin: Administrator, files: AddonFiles): Promise<void> {
  await Deno.symlink(await copyOfDistribution(), `${files.directory}/distribution`);
  const scope = [
    "--system=debian-12",
    "--architecture=amd64",
    `--distribution-mirror=${files.url}/distribution`,
  ];
  await admin.succeed("pack", "--output=site.tar", ...scope);
}

async function replaceArchive(admin: Administrator, servers: ChartServers): Promise<void> {
  await servers.publish("shop", "1.1.0", `# replaced\n${template}`);
  await Deno.writeTextFile(`${admin.directory}/values.yaml`, "title: second");
  await expectWrongChecksum(admin, "1.1.0 first");
}

/** The site has neither the servers nor their login. */
async function installFromPack(admin: Administrator): Promise<void> {
  await lab("down");
  await addMachines(`${admin.key}.pub`, ["m0"]);
  const commands = `rm -r assets login
    echo "pack: { file: ./site.tar, sha256: '$(sha256sum <site.tar | cut -c1-64)' }" >>cluster.yaml`;
  await outputOf(["sh", "-ec", commands], { cwd: admin.directory });
  await admin.succeed("render");
  await expectApplied(admin, "1.1.0 second");
  await untilHealthyStatus(admin, 90);
}

async function expectApplied(admin: Administrator, state: string): Promise<void> {
  await admin.succeed(...apply);
  await admin.succeed("kubeconfig", "--output=kubeconfig", "--force");
  await expectState(admin, state);
  await expectSuccess(admin.kubectl("get", "configmap", "plain", "not-plain"));
}

async function expectWrongChecksum(admin: Administrator, state: string): Promise<void> {
  const { stderr } = await admin.fail(6, ...apply);
  for (const name of ["classic", "oci"]) {
    assert.ok(stderr.includes(`"${name}" has the wrong checksum`), stderr);
  }
  await expectState(admin, state);
}

async function expectState(admin: Administrator, state: string): Promise<void> {
  const fields = "{range .items[*]}{.metadata.annotations.seen} {.status.readyReplicas};{end}";
  assert.equal(
    await expectSuccess(admin.kubectl("get", "deployments", `--output=jsonpath=${fields}`)),
    `${state} 1;`.repeat(2),
  );
}
