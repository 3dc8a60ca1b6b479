import assert from "node:assert/strict";
import { answerAsMirror, clusterOfRelease } from "./stored_cluster.ts";

/** Runs the current commands with the assets, the pack and the simulated nodes of earlier releases. */

Deno.test("status finds a cluster of 32fa728d healthy, before and after a render", async () => {
  const cluster = await clusterOfRelease();
  for (const command of ["status", "render", "status"]) {
    const { code, stdout, stderr } = await cluster.hakube(command);
    assert.equal(code, 0, `${command}: ${stdout}${stderr}`);
    assert.doesNotMatch(stderr, /edited|has changed since the assets/);
  }
});

Deno.test("status notices that hakube 0.1.0 has run its script on an updated node", async () => {
  const cluster = await clusterOfRelease();
  await cluster.edit({});
  for (const [node, scriptTime] of [["m0", 1001], ["w0", 5000]] as const) {
    const lines =
      `${scriptTime}  /var/lib/hakube/script.sh\n0644 root 1000  /var/lib/hakube/version`;
    cluster.damages.add({ node, from: "1000  /var/lib/hakube/script.sh", to: lines });
  }
  const { stdout } = await cluster.succeed("status");
  assert.deepEqual(stdout.match(/\w+(?=: hakube 0\.1\.0 has run an old boot script)/g), ["w0"]);
});

Deno.test("plans name the services that new boot scripts restart, and only these", async () => {
  const cluster = await clusterOfRelease();
  answerAsMirror(cluster, false);
  await cluster.edit({});
  const restarts = async (command: string): Promise<string[]> => {
    const { stdout, stderr } = await cluster.hakube(command, "--dry-run");
    return `${stdout}${stderr}`.match(/restarts (?!hakube-api-failover)\S+ on .*/g) ?? [];
  };
  // The unit of the mirror has restrictions that it lacked in that release.
  const mirror = "restarts hakube-mirror on m0, m1, m2";
  assert.deepEqual(await restarts("apply"), [mirror]);
  cluster.damages.add({
    node: "m1",
    from: /\w{64}(?= {2}\/etc\/hakube\/api-proxy\.cfg)/,
    to: "0".repeat(64),
  });
  for (const command of ["apply", "install"]) {
    assert.deepEqual(await restarts(command), [
      mirror,
      "restarts hakube-api-proxy on m1, which ends open connections to the API",
    ]);
  }
});

Deno.test("apply accepts the pack of 32fa728d, and plans only new boot scripts", async () => {
  const cluster = await clusterOfRelease();
  answerAsMirror(cluster, false);
  for (const render of [[], ["--render"]]) {
    const { code, stdout, stderr } = await cluster.hakube(
      "apply",
      "--dry-run",
      "--json",
      ...render,
    );
    assert.equal(code, 0, `${stdout}${stderr}`);
    const plan = stdout.trim().split("\n").map((line) => JSON.parse(line))
      .find(({ kind }) => kind === "ApplyPlan") as Record<string, { rule: string }[]>;
    assert.deepEqual([plan["install"], plan["remove"], plan["settings"]], [[], [], []]);
    assert.deepEqual(plan["addons"], { apply: [], remove: [], objects: [], unknown: [] });
    assert.deepEqual(plan["differences"]?.filter(({ rule }) => rule !== "boot-script"), []);
    if (render.length === 0) assert.deepEqual(plan["update"], []);
  }
});

const teams = ["1ec70985", "5c4b18c6"].flatMap((release) =>
  [false, true].map((isClone) => ({ release, isClone }))
);

for (const { release, isClone } of teams) {
  Deno.test(`a cluster of ${release} with recipients, host and a chart needs no change${isClone ? ", in a new clone" : ""}`, async () => {
    const cluster = await clusterOfRelease(release);
    const caKey = "/site/assets/pki/kubernetes/ca.key";
    const stored = cluster.files.text(caKey);
    for (const [path, { mode }] of cluster.files.files) {
      const isLocal = path.includes("/pki/") && mode === 0o600 ||
        /secrets-seen|\/\.local\//.test(path);
      if (isClone && isLocal) cluster.files.files.delete(path);
    }
    for (const line of ["status", "apply --yes", "render", "status"]) {
      const { code, stdout, stderr } = await cluster.hakube(
        ...line.split(" "),
        "--identity-file=/site/age.key",
      );
      assert.deepEqual([code, cluster.runs], [0, []], `${line}: ${stdout}${stderr}`);
    }
    assert.equal(cluster.files.text(caKey), stored);
  });
}
