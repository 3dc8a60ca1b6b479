// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl, micromamba
import assert from "node:assert/strict";
import type { JsonObject } from "../../../src/definition/cluster_definition.ts";
import { toYaml } from "../../../src/spec/yaml_documents.ts";
import { AddonSite, chart, claim, configMap, manifest, object, workload } from "./addon_site.ts";

/** The scenarios `addons` and `addon-moves` in the lab have the cases that need running pods. */

const removesAddons = { removesAddons: true };
const web = (replicas = 0) => workload("Deployment", "web", { replicas });
const balancer = object("v1", "Service", "web", {
  spec: { type: "LoadBalancer", ports: [{ port: 80 }] },
});

/** Its port has no quotes if the values say so. Helm then quotes the whole Secret, and the one before. */
const login = `---
apiVersion: v1
kind: Secret
metadata: { name: login }
stringData: { password: {{ .Values.password | quote }}, port: {{ .Values.port }} }
`;

Deno.test("charts are installed, changed, moved and removed, first with Helm 3 and then with Helm 4", async (test) => {
  await using site = await AddonSite.start();
  const uids = () =>
    site.kubectl(
      "get deploy/web pvc/data service/web -n shop -o jsonpath={.items[*].metadata.uid}",
    );
  const objects = [web(), claim("data"), balancer];
  await site.expectApply([manifest("shop", objects)]);
  const before = await uids();
  site.helm = 3;

  await test.step("a manifest becomes a chart, whose claim and service need not be ready", async () => {
    const { text, output } = await site.expectApply([chart("shop", objects)]);
    assert.match(text, /move PersistentVolumeClaim shop\/data here from its last version/);
    assert.match(output, /note: Service shop\/web has no address/);
    assert.equal(await uids(), before);
    assert.match(
      (await site.findings()).join("\n"),
      /^add-on "shop" waits for a load balancer: .*$/,
    );
  });

  for (const major of [4, 3] as const) {
    await test.step(`a failed upgrade with Helm ${major} is rolled back, and prints no password`, async () => {
      site.helm = major;
      const withLogin = (port: string) =>
        chart("shop", toYaml(objects) + login, { values: { port } });
      site.secrets.set("shop", `password: old&MARKER-${major}`);
      const { text } = await site.expectApply([withLogin('"1"')]);
      assert.match(
        text,
        major === 3 ? /with Helm 3\.[\d.]+$/ : /with Helm 4\.[\d.]+ instead of Helm 3$/,
      );
      site.secrets.set("shop", `password: new&MARKER-${major}`);
      const failed = await site.apply([withLogin("1")]);
      assert.match(failed.output, /cannot patch[^]*so it was rolled back to revision/);
      const logs = (await site.api.shell("cat /var/lib/hakube/journal.jsonl")).stdout;
      for (
        const marker of [
          "MARKER",
          ...["old", "new"].map((age) => btoa(`${age}&MARKER`).slice(0, 12)),
        ]
      ) {
        assert.ok(!(failed.text + failed.output + logs).includes(marker), failed.output);
      }
      assert.equal(
        atob(await site.kubectl("get secret/login -n shop -o jsonpath={.data.password}")),
        `old&MARKER-${major}`,
      );
    });
  }

  await test.step("Helm deletes nothing when a version drops objects and does not become ready", async () => {
    site.secrets.clear();
    site.helm = 4;
    const { code, output } = await site.apply([
      chart("shop", [web(1), claim("data"), balancer], { timeoutSeconds: 10 }),
    ]);
    assert.equal(code, 1);
    assert.match(
      output,
      /not ready: Deployment shop\/web[^]*Helm cannot roll back a version that drops objects/,
    );
    await site.kubectl("get secret/login -n shop");
    assert.match(
      (await site.expectApply([chart("shop", objects)])).text,
      /delete Secret shop\/login/,
    );
    assert.equal(await site.kubectl("get secret/login -n shop --ignore-not-found"), "");
  });

  await test.step("a chart takes no object of someone else, and its removal leaves that alone", async () => {
    await site.kubectl("create configmap theirs -n shop");
    const { output } = await site.apply([
      chart("shop", objects),
      chart("thief", [configMap("theirs")]),
    ]);
    assert.match(
      output,
      /invalid ownership metadata[^]*add-on "thief" has a chart that Helm refuses/,
    );
    const { text } = await site.expectApply([chart("shop", objects)], removesAddons);
    assert.match(text, /keep ConfigMap shop\/theirs: it was there before/);
  });

  await test.step("a renamed chart keeps its objects, and a new one takes the claim that it left", async () => {
    await site.expectApply([chart("store", objects)], removesAddons);
    assert.equal(await uids(), before);
    await site.expectApply([], removesAddons);
    assert.equal(
      await site.kubectl("get deploy,svc,secrets,pvc -n shop -o name"),
      "persistentvolumeclaim/data",
    );
    const { text } = await site.expectApply([chart("third", objects)]);
    assert.match(
      text,
      /move PersistentVolumeClaim shop\/data here from an add-on that was removed/,
    );
  });

  await test.step("a new chart can use the CRDs that it brings along", async () => {
    const versions = [{
      name: "v1",
      served: true,
      storage: true,
      schema: { openAPIV3Schema: { type: "object" } },
    }];
    const spec = {
      group: "shop.example",
      scope: "Cluster",
      names: { plural: "carts", kind: "Cart" },
      versions,
    };
    const crd = object(
      "apiextensions.k8s.io/v1",
      "CustomResourceDefinition",
      "carts.shop.example",
      { spec },
    );
    const carts = chart("carts", [object("shop.example/v1", "Cart", "one")]);
    assert.ok(carts.source.from === "chart-files");
    const files = new Map([...carts.source.files, [
      "crds/cart.yaml",
      new TextEncoder().encode(toYaml([crd])),
    ]]);
    await site.expectApply([{ ...carts, source: { ...carts.source, files } }]);
    assert.equal(await site.kubectl("get carts -o name"), "cart.shop.example/one");
  });

  await test.step("a chart replaces no claim with a hook, and no password after a rename", async () => {
    const hook = (one: JsonObject, name: string, event: string) => ({
      ...one,
      metadata: { name, annotations: { "helm.sh/hook": event } },
    });
    const upgrade = await site.apply([
      chart("third", [web(), hook(claim(""), "data", "pre-upgrade")]),
    ]);
    assert.match(
      upgrade.output,
      /Helm would replace: PersistentVolumeClaim shop\/data\nadd-on "third"/,
    );

    const secret = object("v1", "Secret", "key");
    const once =
      toYaml([hook(claim(""), "files", "pre-install"), hook(secret, "admin", "pre-install")]) +
      `{{ if .Release.IsInstall }}\n---\n${toYaml([secret])}{{ end }}`;
    await site.expectApply([chart("vault", once)]);
    const versions = () =>
      site.kubectl("get pvc/files secret/admin secret/key -n shop -o jsonpath={..resourceVersion}");
    const installed = await versions();
    const { output } = await site.apply([chart("safe", once)]);
    assert.match(
      output,
      /replace: \w+ shop\/files\n.*shop\/admin\n.*shop\/key\nadd-on "safe" .* not changed/,
    );
    assert.equal(await versions(), installed);
  });

  await test.step("cancel ends the wait for a hook", async () => {
    const pod = { restartPolicy: "Never", containers: [{ name: "a", image: "typo" }] };
    const job = object("batch/v1", "Job", "", {
      metadata: { name: "setup", annotations: { "helm.sh/hook": "pre-install" } },
      spec: { template: { spec: pod } },
    });
    const waiting = site.apply([chart("setup", [job], { timeoutSeconds: 120 })]);
    await site.kubectl("wait --for=create job/setup -n shop --timeout=120s");
    await site.write("/run/hakube/stop", "");
    assert.match((await waiting).output, /"event":"stopped","before":"addon-setup"/);
  });

  await test.step("a chart that does not render is named in the plan, which then deletes nothing", async () => {
    const { text, output } = await site.apply(
      [chart("broken", '{{ fail "no image" }}')],
      removesAddons,
    );
    assert.match(text, /"broken" are not known yet, so this run deletes nothing: .*no image/);
    assert.match(output, /no image[^]*add-on "broken" has a chart that does not render/);
    await site.kubectl("get deploy/web -n shop");
  });
});
