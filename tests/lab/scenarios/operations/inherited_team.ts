import assert from "node:assert/strict";
import { outputOf } from "../../../support/run_program.ts";
import { agePair } from "../../../support/samples/team.ts";
import { ChartServers } from "../../../support/servers/chart_servers.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { gateway, inNetwork, labProgram, onMachine } from "../../cluster/lab.ts";
import { AddonFiles } from "./addon_files.ts";
import { ReleasedHakube } from "./released_hakube.ts";
import { untilHealthyStatus } from "./running_cluster.ts";

const template = "{ apiVersion: v1, kind: ConfigMap, metadata: { name: shop } }\n";
const chartObjects = ["configmaps", "--all-namespaces", "--field-selector=metadata.name=shop"];

/** The current code takes over a cluster of a release with `recipients`, `host` and a chart by name. */
export async function updateTeamCluster(commit: string): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0"]);
  await using release = await ReleasedHakube.fromCommit(commit);
  await using files = await AddonFiles.serve(`${admin.directory}/served`);
  await using servers = await ChartServers.start(gateway, [labProgram, "net"]);
  const cwd = admin.directory;
  const shell = (commands: string) => outputOf(["sh", "-ec", commands, servers.directory], { cwd });
  const old = (line: string) =>
    expectSuccess(inNetwork([...release.command, ...line.split(" ")], { cwd, seconds: 1200 }));
  const current = (line: string) =>
    expectSuccess(admin.hakube(...line.split(" "), "--identity-file=age.key"));

  await servers.publish("shop", "1.0.0", template);
  await shell('cp -p "$0/ca.crt" "$0/login" .; echo first >note');
  const { identity, recipient } = await agePair();
  await Deno.writeTextFile(`${cwd}/age.key`, `${identity}\n`, { mode: 0o600 });
  const { mirrors } = admin.definition as { mirrors: object };
  await admin.redefine({
    recipients: [recipient],
    host: { packages: ["jq"], files: { "/etc/note": "./note" } },
    helmVersion: 4,
    mirrors: { ...mirrors, helmReleases: await files.helmReleases(4) },
  });
  await old(
    `addons add shop --chart ${servers.repository}/shop --ca ca.crt --credentials-file login`,
  );
  await old(`render --approve-recipient ${recipient}`);
  await old("install --accept-new-host-keys");
  await old("etcd snapshot old.db");

  // A colleague's clone has only what Git takes, so the keys must come from secrets.age.
  await shell(
    "cd assets; git init -q; git add -A; git clean -qfdX; rm -rf .git; test ! -e pki/kubernetes/ca.key",
  );
  await current("kubeconfig --output kubeconfig");
  await untilHealthyStatus(admin, 90);
  const chartObject = () =>
    expectSuccess(
      admin.kubectl("get", ...chartObjects, "--output=jsonpath={.items[0].metadata.uid}"),
    );
  const before = await chartObject();

  await shell("echo second >note");
  await current("apply --render --yes");
  assert.equal(await expectSuccess(onMachine("m0", "cat", "/etc/note")), "second\n");
  assert.equal(await chartObject(), before);
  await untilHealthyStatus(admin, 90);

  await expectSuccess(admin.kubectl("delete", ...chartObjects));
  await current("etcd restore old.db --confirm lab --yes");
  await untilHealthyStatus(admin, 180);
  assert.equal(await chartObject(), before);
}
