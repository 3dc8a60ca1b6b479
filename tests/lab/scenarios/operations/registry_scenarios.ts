import assert from "node:assert/strict";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { cache, gateway, inNetwork, lab, labDefinition } from "../../cluster/lab.ts";
import { labVersion } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { hubLogin, secondHubToken } from "../../../support/servers/hub.ts";
import { measureSeconds } from "./running_cluster.ts";
import type { AddMetric } from "../../runner/lab_results.ts";
import type { Scenario } from "./scenario.ts";

/** Tests a registry with the rules of Docker Hub. */
export const registryScenarios: readonly Scenario[] = [{
  id: "registry-login",
  title: "A registry with tokens and a limit on pulls",
  what: "`preflight` refuses a wrong password, accepts the right one, and spends no pull. " +
    "Then a master gets all its images with that login, and a pod starts from a private image",
  run: installWithLogin,
}, {
  id: "expired-token",
  title: "A token that has expired",
  what:
    "A private image starts from a registry that refuses passwords that it has not asked for. With an expired token for the " +
    "registry of the pod network, a worker joins, and hakube names the token. With a new one and `apply`, a private image starts there",
  run: joinWithExpiredToken,
}];

const registry = "registry.lab:5443";
const hub = `https://${registry}`;
const ca = `${cache}/tls/ca.crt`;

async function installWithLogin(addMetric: AddMetric): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0"]);
  await lab("serve", "--hub");
  const definition = await labDefinition(admin.key, ["m0"]) as { mirrors: object };
  const access = { ca: "./ca.crt", credentialsFile: "./login" };
  const mirror = { url: `${hub}/v2/library`, ...access };
  const images = { "registry.k8s.io": mirror, "ghcr.io": mirror };
  await Deno.copyFile(ca, `${admin.directory}/ca.crt`);
  const define = async (more: object): Promise<void> => {
    await admin.define({
      ...definition,
      mirrors: { ...definition.mirrors, images: { ...images, ...more } },
    });
    await admin.succeed("render");
  };
  const preflight = async (password: string) => {
    const login = `${hubLogin.user}:${password}\n`;
    await Deno.writeTextFile(`${admin.directory}/login`, login, { mode: 0o600 });
    return await admin.hakube("preflight", "--accept-new-host-keys");
  };
  await define({ [registry]: access });

  const { code, stdout, stderr } = await preflight("mistyped");
  assert.equal(code, 7, stderr + stdout);
  assert.match(stderr + stdout, /the\s+login\s+in\s+"\.\/login"\s+is\s+refused/);
  assert.match(stderr + stdout, /images\s+of\s+registry\.lab:5443/);
  assert.doesNotMatch(stderr + stdout, /mistyped/);
  await expectSuccess(preflight(hubLogin.password));
  assert.deepEqual(await pulls(), { anonymous: 0, member: 0 });

  await define({});
  addMetric("installed", await measureSeconds(() => admin.succeed("install")));
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  await until(120, "all pods Running", () => admin.findPodProblem());
  // The running cluster gets the login for the registry itself.
  await define({ [registry]: access });
  assert.equal((await preflight("mistyped")).code, 7);
  await expectSuccess(preflight(hubLogin.password));
  await admin.succeed("install");
  await assertPodStarts(admin, "private", "m0");
  const { anonymous, member } = await pulls();
  assert.ok(anonymous === 0 && member > 0, `${anonymous} without the login, ${member} with it`);
}

async function pulls(): Promise<Record<"anonymous" | "member", number>> {
  const curl = ["curl", "--fail", "--silent", "--show-error", "--noproxy", "*", "--cacert", ca];
  const resolve = ["--resolve", `registry.lab:5443:${gateway}`];
  return JSON.parse(await expectSuccess(inNetwork([...curl, ...resolve, `${hub}/pulls`])));
}

async function assertPodStarts(
  admin: Administrator,
  repository: string,
  nodeName: string,
): Promise<void> {
  const image = `--image=${registry}/${repository}/pause:${labVersion("pause")}`;
  await expectSuccess(
    admin.kubectl(
      "run",
      repository,
      image,
      `--overrides=${JSON.stringify({ spec: { nodeName } })}`,
    ),
  );
  await until(60, `the pod with the ${repository} image`, async () => {
    const { stdout } = await admin.kubectl("describe", "pod", repository);
    return /^Status: +Running/m.test(stdout) ? undefined : stdout;
  });
}

async function joinWithExpiredToken(): Promise<void> {
  await using admin = await Administrator.withFreshMachines(["m0", "w0"]);
  await lab("serve", "--hub");
  const { mirrors, workers } = admin.definition as {
    mirrors: { images: object };
    workers: object[];
  };
  const access = { ca: "./ca.crt", credentialsFile: "./login" };
  const images = {
    ...mirrors.images,
    "ghcr.io": { url: `${hub}/v2/library`, ...access },
    [registry]: access,
  };
  const writeToken = (password: string) =>
    Deno.writeTextFile(
      `${admin.directory}/login`,
      JSON.stringify({ auths: { [registry]: { auth: btoa(`${hubLogin.user}:${password}`) } } }),
      { mode: 0o600 },
    );
  await Deno.copyFile(ca, `${admin.directory}/ca.crt`);
  await writeToken(hubLogin.password);
  await admin.define({ ...admin.definition, workers: [], mirrors: { ...mirrors, images } });
  await admin.succeed("install", "--render", "--accept-new-host-keys");
  await admin.succeed("kubeconfig", "--output", "kubeconfig");
  await assertPodStarts(admin, "strict", "m0");

  await writeToken("expired");
  await admin.define({ ...admin.definition, workers });
  const { stdout, stderr } = await admin.succeed(
    "apply",
    "--render",
    "--yes",
    "--accept-new-host-keys",
  );
  assert.match(stderr + stdout, /the\s+login\s+in\s+"\.\/login"\s+is\s+refused/);
  await assertPodStarts(admin, "library", "w0");

  await writeToken(secondHubToken);
  await admin.succeed("apply", "--yes");
  await assertPodStarts(admin, "private", "w0");
}
