// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl, curl, socat
import assert from "node:assert/strict";
import type { JsonObject } from "../../../src/definition/cluster_definition.ts";
import { valueAt } from "../../../src/definition/json_path.ts";
import {
  localPathNamespace,
  metallbNamespace,
} from "../../../src/definition/presets/preset_entries.ts";
import { until } from "../../support/until.ts";
import { AddonSite, claim, configMap, manifest, object, workload } from "./addon_site.ts";

const removesAddons = { removesAddons: true };

function crd(fields: readonly string[], versions = ["v1"]): JsonObject {
  const properties = Object.fromEntries(fields.map((name) => [name, { type: "string" }]));
  const schema = {
    openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } },
  };
  return object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "carts.shop.example", {
    spec: {
      group: "shop.example",
      scope: "Namespaced",
      names: { plural: "carts", kind: "Cart" },
      versions: ["v1", "v2"].map((name) => ({
        name,
        served: versions.includes(name),
        storage: name === "v1",
        schema,
      })),
    },
  });
}

const cart = (spec: JsonObject) => object("shop.example/v1", "Cart", "one", { spec });
const foreign = { ...configMap(""), metadata: { name: "foreign", namespace: "default" } };
const web = (replicas = 0, container: JsonObject = {}) =>
  workload("Deployment", "web", { replicas }, container);
const lasting = [claim("data"), foreign, web()];
const second = manifest("shop", [
  cart({ size: "1", color: "red" }),
  crd(["size", "color"]),
  ...lasting,
  configMap("shared"),
]);
const handedOver = manifest("flux", [configMap("flux")], { once: true });

Deno.test("manifests are applied, pruned, repaired and removed", async (test) => {
  await using site = await AddonSite.start();
  const left = () =>
    site.kubectl("get cm,deploy,pvc,carts -n shop -o name | grep -v root-ca | xargs");
  await site.kubectl("create configmap foreign");

  await test.step("a CRD, its objects, a pod with its account, and a secret file in one run", async () => {
    const secret = object("v1", "Secret", "login", { stringData: { password: "secret" } });
    site.secrets.set("shop", JSON.stringify(secret));
    const spec = { serviceAccountName: "job", containers: [{ name: "a", image: "a" }] };
    const pod = [object("v1", "ServiceAccount", "job"), object("v1", "Pod", "job", { spec })];
    await site.kubectl("create namespace shop");
    const first = manifest("shop", [
      cart({ size: "1" }),
      crd(["size"]),
      ...lasting,
      configMap("old"),
      ...pod,
    ]);
    const { steps, text } = await site.expectApply([first, handedOver]);
    assert.equal(steps, "addon-shop changed, addon-flux changed");
    assert.match(text, /^install shop\n {2}create 8 objects, update 1 object\n/);
    assert.equal(await site.kubectl("get secrets -n shop -o name"), "secret/login");
    assert.deepEqual(await site.findings(), []);
  });

  await test.step("a new version uses a new field of its CRD, and loses objects", async () => {
    site.secrets.clear();
    const newer = manifest("flux", [configMap("newer"), object("v1", "ServiceAccount", "job")], {
      once: true,
    });
    const { steps, text } = await site.expectApply([second, newer]);
    assert.equal(steps, "addon-shop changed, old-objects changed");
    assert.match(
      text,
      /delete ConfigMap shop\/old\n.*delete Pod shop\/job\n.*delete Secret shop\/login\n/,
    );
    assert.match(text, /keep ServiceAccount shop\/job: it belongs to flux, which was handed over/);
    await site.kubectl("get serviceaccount/job -n shop");
    assert.match(await left(), /^configmap\/flux configmap\/shared deployment/);
    assert.equal(await site.kubectl("get secrets -n shop -o name"), "");
  });

  await test.step("edits are shown, and undone only on request", async () => {
    await site.kubectl("set env deployment/web -n shop DEBUG=1");
    await site.kubectl(
      `patch cart/one -n shop --type=merge --field-manager=other -p '{"spec":{"color":null,"size":"2"}}'`,
    );
    const findings = (await site.findings()).join("\n");
    assert.match(findings, /"shop" has edits in Cart shop\/one, Deployment shop\/web/);
    assert.match(findings, /spec\.color was removed\n.*spec\.size was set by other\n/);
    assert.match(
      findings,
      /containers\[name=main\]\.env\[name=DEBUG\]\.value was set by kubectl-set/,
    );
    assert.deepEqual((await site.plan([second, handedOver])).stages, []);
    assert.match(
      (await site.expectApply([second, handedOver], { undoesEdits: true })).text,
      /undo the edits of Cart/,
    );
    assert.deepEqual(await site.findings(), []);
    assert.equal(
      await site.kubectl("get deploy/web cart/one -n shop -o jsonpath={..env}{..spec.color}"),
      "red",
    );
  });

  await test.step("an object that has lost its only field has an edit", async () => {
    const single = manifest("single", [configMap("single", { key: "value" })]);
    await site.expectApply([second, handedOver, single]);
    await site.kubectl(
      `patch cm/single -n shop --type=json -p '[{"op":"remove","path":"/data/key"}]'`,
    );
    assert.match((await site.findings()).join("\n"), /shop\/single: data\.key was removed/);
    await site.expectApply([second, handedOver], removesAddons);
  });

  await test.step("a deleted object is a difference", async () => {
    await site.kubectl("delete deployment web -n shop");
    assert.deepEqual(await site.findings(), ['add-on "shop" lacks Deployment shop/web']);
    assert.equal((await site.expectApply([second])).steps, "addon-shop changed");
  });

  await test.step("an invalid object changes nothing, and nothing is deleted", async () => {
    const invalid = manifest("bad", [configMap("good"), configMap("Not Valid")]);
    const { code, output } = await site.apply([invalid], removesAddons);
    assert.equal(code, 1);
    assert.match(output, /Not Valid.*\n.*add-on "bad" has objects that the API server refuses, so/);
    assert.match(await left(), /^configmap\/flux configmap\/shared deployment/);
  });

  await test.step("a wrong checksum stops the run before the first add-on", async () => {
    await site.write("/run/answer", "HTTP/1.0 200 OK\r\n\r\nother");
    const server = site.api.shell(
      "socat TCP-LISTEN:8000,bind=127.0.0.1,fork OPEN:/run/answer'!!'/dev/null",
    );
    const source = { from: "url", url: "http://localhost:8000/x", sha256: "0".repeat(64) } as const;
    const addons = [manifest("early", [configMap("early")]), manifest("bad", [], { source })];
    const { code, steps, text, output } = await site.apply(addons, removesAddons);
    await site.api.shell("pkill socat");
    await server;
    assert.match(
      text,
      /the objects of add-on "bad" are not known yet, so this run deletes nothing/,
    );
    assert.match(output, /add-on "bad" has the wrong checksum: \S+ has d9298a10/);
    assert.deepEqual([code, steps], [1, ""]);
  });

  await test.step("an add-on that does not become ready is named, with the reason", async () => {
    const slow = manifest("slow", [web(1)], { namespace: "slow", timeoutSeconds: 1 });
    const { code, output } = await site.apply([slow]);
    assert.equal(code, 1);
    assert.match(
      output,
      /not ready: Deployment slow\/web: 0 of 1 pods are available.*\nadd-on "slow" did not become/,
    );
    assert.doesNotMatch(output, /found: /);
    assert.equal((await site.findings())[0], 'add-on "slow" did not finish its last change');
  });

  await test.step("cancel and a failed Job end the wait, and wait: false has none", async () => {
    const slow = manifest("slow", [web(1)], { namespace: "slow", timeoutSeconds: 3600 });
    await site.api.shell("rm /run/addons.log");
    const waiting = site.apply([slow]);
    await until(
      300,
      "the reason",
      async () =>
        (await site.api.shell("grep '^not ready: ' /run/addons.log")).code ? "none" : undefined,
    );
    await site.write("/run/hakube/stop", "");
    assert.match((await waiting).output, /"event":"stopped","before":"addon-slow"/);
    await site.expectApply([{ ...slow, wait: false }]);

    const pod = { restartPolicy: "Never", containers: [{ name: "a", image: "a" }] };
    const job = object("batch/v1", "Job", "late", {
      spec: { activeDeadlineSeconds: 1, template: { spec: pod } },
    });
    const { output } = await site.apply([manifest("job", [job], { timeoutSeconds: 3600 })]);
    assert.match(
      output,
      /not ready: Job shop\/late: .*deadline.*\nadd-on "job" has a Job that has failed/,
    );
  });

  await test.step("parallel add-ons start together, and the next one waits for all", async () => {
    const more = { namespace: "both", parallel: true, timeoutSeconds: 1 };
    const quick = manifest("quick", [configMap("quick")], more);
    const late = manifest("late", [web(1)], more);
    const { steps, output } = await site.apply([
      quick,
      late,
      manifest("after", [configMap("after")]),
    ]);
    assert.equal(
      steps,
      "addon-quick changed, addon-late changed, ready-quick ok, ready-late failed",
    );
    assert.match(output, /Deployment both\/web: .*\nadd-on "late" did not become ready/);
    assert.deepEqual((await site.findings()).slice(0, 2), [
      'add-on "late" did not finish its last change',
      'add-on "after" is not installed',
    ]);
  });

  await test.step("a broken webhook keeps nobody from recording and removing its add-on", async () => {
    const rules = [{
      apiGroups: [""],
      apiVersions: ["v1"],
      operations: ["*"],
      resources: ["secrets", "configmaps"],
    }];
    const clientConfig = { service: { namespace: "shop", name: "policy" } };
    const webhooks = [{
      name: "policy.shop.example",
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      clientConfig,
      rules,
    }];
    const webhook = object(
      "admissionregistration.k8s.io/v1",
      "ValidatingWebhookConfiguration",
      "policy",
      { webhooks },
    );
    const policy = manifest("policy", [
      configMap("policy"),
      workload("Deployment", "policy", { replicas: 1 }),
      webhook,
    ]);
    assert.equal((await site.apply([{ ...policy, timeoutSeconds: 1 }])).code, 1);
    assert.match(
      await site.kubectl("create configmap refused 2>&1 || true"),
      /failed calling webhook/,
    );
    const { text } = await site.expectApply([second, handedOver], removesAddons);
    assert.match(
      text,
      /remove policy:\n.*ConfigMap shop\/policy\n.*Deployment shop\/policy\n.*delete ValidatingWebhook/,
    );
    assert.equal(await site.kubectl("get validatingwebhookconfigurations -o name"), "");
  });

  await test.step("an operator's object needs the flag, and is found in another version of its API", async () => {
    const newer = manifest("shop", [
      crd(["size", "color"], ["v2"]),
      ...lasting,
      configMap("shared"),
    ]);
    const { text } = await site.expectApply([newer]);
    assert.match(
      text,
      /no longer has Cart shop\/one, but its operator can delete data with it, so it stays; to delete it, add --remove/,
    );
    assert.match(
      (await site.findings()).join(),
      /"shop" no longer has Cart shop\/one, which the cluster still has/,
    );
  });

  await test.step("removal keeps data, and what others have or had", async () => {
    const { text } = await site.expectApply(
      [manifest("other", [configMap("shared")])],
      removesAddons,
    );
    assert.match(text, /move ConfigMap shop\/shared here from shop\n[^]*delete Cart shop\/one/);
    assert.equal(await left(), "configmap/flux configmap/shared persistentvolumeclaim/data");
    await site.kubectl("get configmap/foreign crd/carts.shop.example namespace/slow");
    assert.equal(await site.kubectl("get deployments -n slow -o name"), "");
    assert.deepEqual(await site.findings(), []);
  });

  await test.step("a split and a rename keep objects, and take their fields and marks along", async () => {
    const db = workload("StatefulSet", "db", {
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Delete" },
      volumeClaimTemplates: [claim("data")],
    });
    const uids = () =>
      site.kubectl("get sts/db deploy/web -n shop -o jsonpath={.items[*].metadata.uid}");
    const login = web(0, { env: [{ name: "SKIP_LOGIN", value: "true" }] });
    await site.expectApply([manifest("app", [login, db, foreign])], removesAddons);
    const before = await uids();
    const split = await site.expectApply([manifest("app", [login, foreign]), manifest("db", [db])]);
    assert.match(split.text, /install db\n {2}move StatefulSet shop\/db here from app$/);
    const renamed = await site.expectApply([
      manifest("new", [login, foreign]),
      manifest("db", [db]),
    ], removesAddons);
    assert.doesNotMatch(renamed.text, /delete/);
    const { text } = await site.expectApply([
      manifest("new", [web()]),
      manifest("db", [db], { namespace: "slow" }),
    ]);
    assert.match(text, /keep ConfigMap default\/foreign: it was there before/);
    assert.match(
      text,
      /no longer has StatefulSet shop\/db, but Kubernetes deletes its volume claims with it/,
    );
    assert.equal(await site.kubectl("get deploy/web -n shop -o jsonpath={..env}"), "");
    assert.equal(await uids(), before);
    await site.kubectl("get configmap/foreign");
  });

  await test.step("nobody waits for a paused Deployment or a suspended Job", async () => {
    const pod = { restartPolicy: "Never", containers: [{ name: "a", image: "a" }] };
    await site.expectApply([manifest("paused", [
      workload("Deployment", "paused", { paused: true, replicas: 1 }),
      object("batch/v1", "Job", "suspended", { spec: { suspend: true, template: { spec: pod } } }),
    ], { timeoutSeconds: 1 })]);
  });

  await test.step("the presets allow privileged pods in their namespaces", async () => {
    for (const entry of [metallbNamespace, localPathNamespace]) {
      const objects = entry.manifest as JsonObject[];
      const name = String(valueAt(objects, [0, "metadata", "name"]));
      await site.kubectl(`create namespace ${name}`);
      await site.kubectl(`create serviceaccount pod -n ${name}`);
      await site.kubectl(`label namespace ${name} pod-security.kubernetes.io/enforce=baseline`);
      const pod = `run pod -n ${name} --image=none --privileged --dry-run=server ` +
        `--overrides='{"spec":{"serviceAccountName":"pod"}}' 2>&1 || true`;
      assert.match(await site.kubectl(pod), /violates PodSecurity/);
      // The manifest of local-path has the same namespace, without labels.
      const bare = manifest("bare", [object("v1", "Namespace", name)]);
      await site.expectApply([manifest(entry.name, objects), bare]);
      assert.match(await site.kubectl(pod), /^pod\/pod created/);
    }
  });
});
