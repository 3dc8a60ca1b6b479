import assert from "node:assert/strict";
import { valueAt } from "../../../../src/definition/json_path.ts";
import { newerEtcd } from "../../../support/lab_versions.ts";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { lab, labDefinition } from "../../cluster/lab.ts";
import { untilHealthyStatus } from "./running_cluster.ts";
import type { Scenario } from "./scenario.ts";

const names = ["m0", "w0", "w1"];

/** Tests the commands that want all nodes, while one of them never returns. */
export const lostWorkerScenarios: readonly Scenario[] = [{
  id: "lost-worker",
  title: "A worker is dead for good",
  what:
    "`apply`, `upgrade`, `certs renew` and each `rotate` either work or give the same hint. After it, they all work",
  cluster: { names },
  leaves: "nothing",
  run: loseWorker,
}];

async function loseWorker(admin: Administrator): Promise<void> {
  const hakube = (line: string) => admin.hakube(...line.split(" "), "--yes");
  await lab("kill", "w1");
  await expectSuccess(hakube("rotate encryption-key"));
  await expectSuccess(hakube("rotate service-account-key"));
  const hints = new Set<string | undefined>();
  const collectHint = async (line: string) => {
    const { code, stderr } = await hakube(line);
    assert.equal(code, 5, `${line}: ${stderr}`);
    hints.add(/if it is lost: hakube (.*)/.exec(stderr)?.[1]);
  };
  const lines = ["certs renew", "rotate ssh-keys", "rotate ca"];
  for (const line of ["apply", ...lines]) await collectHint(line);
  await admin.define(await labDefinition(admin.key, names, { etcdVersion: newerEtcd }));
  await admin.succeed("render");
  await collectHint("upgrade");
  assert.equal(hints.size, 1, [...hints].join("\n"));

  await expectSuccess(hakube([...hints].join()));
  for (const line of ["upgrade", ...lines]) await expectSuccess(hakube(line));
  assert.match(
    (await hakube("apply --dry-run")).stderr,
    /"w1" was removed from the cluster.*\n.*delete w1 from the definition/,
  );
  await admin.redefine({ workers: [valueAt(admin.definition, ["workers", 0])] });
  await expectSuccess(hakube("apply --render"));
  await untilHealthyStatus(admin, 120);
}
