import assert from "node:assert/strict";
import { Administrator, expectSuccess } from "../../cluster/administrator.ts";
import { cache, gateway, inNetwork, lab, labDefinition } from "../../cluster/lab.ts";
import { labVersion } from "../../../support/lab_versions.ts";
import { until } from "../../../support/until.ts";
import { hubLogin } from "../../../support/servers/hub.ts";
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
    await expectSuccess(admin.hakube("render"));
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
  addMetric("installed", await measureSeconds(() => expectSuccess(admin.hakube("install"))));
  await expectSuccess(admin.hakube("kubeconfig", "--output", "kubeconfig"));
  await until(120, "all pods Running", () => admin.findPodProblem());
  // The running cluster gets the login for the registry itself.
  await define({ [registry]: access });
  assert.equal((await preflight("mistyped")).code, 7);
  await expectSuccess(preflight(hubLogin.password));
  await expectSuccess(admin.hakube("install"));
  const image = `--image=${registry}/private/pause:${labVersion("pause")}`;
  await expectSuccess(
    admin.kubectl("run", "private", image, '--overrides={"spec":{"nodeName":"m0"}}'),
  );
  await until(60, "the pod with the private image", async () => {
    const { stdout } = await admin.kubectl("get", "pod", "private");
    return /Running/.test(stdout) ? undefined : stdout;
  });
  const { anonymous, member } = await pulls();
  assert.ok(anonymous === 0 && member > 0, `${anonymous} without the login, ${member} with it`);
}

async function pulls(): Promise<Record<"anonymous" | "member", number>> {
  const curl = ["curl", "--fail", "--silent", "--show-error", "--noproxy", "*", "--cacert", ca];
  const resolve = ["--resolve", `registry.lab:5443:${gateway}`];
  return JSON.parse(await expectSuccess(inNetwork([...curl, ...resolve, `${hub}/pulls`])));
}
