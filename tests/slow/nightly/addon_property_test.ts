// needs: node namespaces, ip, openssl, etcd, etcdctl, etcdutl, kube-apiserver
// needs: kube-controller-manager, kubeadm, kubectl, micromamba
import assert from "node:assert/strict";
import type { Addon, JsonObject } from "../../../src/definition/cluster_definition.ts";
import { Chance } from "../../support/property/chance.ts";
import { readInteger } from "../../support/property/fast_check.ts";
import {
  AddonSite,
  type Applied,
  chart,
  claim,
  configMap,
  manifest,
  object,
  workload,
} from "./addon_site.ts";

/**
 * Edits a list of add-ons at random, and applies each version with a real API server and real Helm. Every kind of edit
 * occurs once in a round. `HAKUBE_ADDON_ROUNDS` sets more rounds, and `HAKUBE_FUZZ_SEED` other edits.
 */

/** Each object has two variants, and each of these has a field that the other one lacks. */
const pool: Readonly<Record<string, (isOther: boolean) => JsonObject>> = {
  "ConfigMap/one": (isOther) => configMap("one", isOther ? { a: "1", b: "1" } : { a: "2", c: "1" }),
  "ConfigMap/two": (isOther) => configMap("two", isOther ? { a: "1" } : { b: "1" }),
  "Secret/login": (isOther) =>
    object("v1", "Secret", "login", { data: isOther ? { a: "YQ==" } : { b: "Yg==" } }),
  "ServiceAccount/web": () => object("v1", "ServiceAccount", "web"),
  "PersistentVolumeClaim/data": () => claim("data"),
  "Service/web": (isOther) =>
    object("v1", "Service", "web", { spec: { ports: [{ name: "web", port: isOther ? 80 : 81 }] } }),
  "Deployment/web": (isOther) =>
    workload("Deployment", "web", {}, {
      env: [{ name: isOther ? "A" : "B", value: "1" }],
      readinessProbe: isOther ? { tcpSocket: { port: 80 } } : { exec: { command: ["true"] } },
    }),
  "ClusterRole/shop-reader": (isOther) =>
    object("rbac.authorization.k8s.io/v1", "ClusterRole", "shop-reader", {
      rules: [{ apiGroups: [""], resources: [isOther ? "pods" : "nodes"], verbs: ["get"] }],
    }),
};

interface Entry {
  name: string;
  isChart: boolean;
  /** Their variants, by their key in the pool. */
  objects: Map<string, boolean>;
}

class Definition {
  entries: Entry[] = [];
  #names = 0;

  constructor(readonly chance: Chance) {}

  readonly edits: Readonly<Record<string, (entry: Entry) => void>> = {
    add: () => this.add(),
    change: (entry) => {
      const [dropped = ""] = this.#some([...entry.objects.keys()], entry.objects.size > 2 ? 1 : 0);
      entry.objects = new Map(
        [...entry.objects, ...this.#unused(1)].filter(([key]) => key !== dropped),
      );
      this.#vary(entry);
    },
    rename: (entry) => {
      entry.name = this.#newName();
      this.#vary(entry);
    },
    split: (entry) => {
      const moved = this.#some([...entry.objects], entry.objects.size >> 1);
      for (const [key] of moved) entry.objects.delete(key);
      this.add(moved);
    },
    merge: (entry) => {
      const [other] = this.#some(this.entries.filter((one) => one !== entry), 1);
      entry.objects = new Map([...entry.objects, ...other?.objects ?? []]);
      this.entries = this.entries.filter((one) => one !== other);
      this.#vary(entry);
    },
    "reorder, and pass an object on": (entry) => {
      this.entries.reverse();
      const [other = entry] = this.#some(this.entries.filter((one) => one !== entry), 1);
      for (const [key, variant] of this.#some([...entry.objects], entry.objects.size > 1 ? 1 : 0)) {
        entry.objects.delete(key);
        other.objects.set(key, !variant);
      }
    },
    "move to a chart, or back": (entry) => {
      entry.isChart = !entry.isChart;
      this.#vary(entry);
    },
    remove: (entry) => this.entries = this.entries.filter((one) => one !== entry),
  };

  add(objects = this.#unused(3)): void {
    if (objects.length === 0) return;
    const entry = {
      name: this.#newName(),
      isChart: this.chance.next() < 0.5,
      objects: new Map(objects),
    };
    this.entries.splice(Math.floor(this.chance.between(0, this.entries.length + 1)), 0, entry);
  }

  edit(kind: string): void {
    const [entry] = this.#some(this.entries, 1);
    if (entry === undefined) this.add();
    else this.edits[kind]?.(entry);
  }

  get addons(): Addon[] {
    return this.entries.map((entry) =>
      (entry.isChart ? chart : manifest)(entry.name, objectsOf(entry))
    );
  }

  get keys(): string[] {
    return this.entries.flatMap(({ objects }) => [...objects.keys()]);
  }

  #unused(count: number): [string, boolean][] {
    return this.#some(Object.keys(pool).filter((key) => !this.keys.includes(key)), count).map((
      key,
    ) => [key, false]);
  }

  #vary({ objects }: Entry): void {
    for (const key of objects.keys()) objects.set(key, this.chance.next() < 0.5);
  }

  #some<Item>(items: readonly Item[], count: number): Item[] {
    return this.chance.choose(items, count);
  }

  #newName(): string {
    return `addon${++this.#names}`;
  }
}

function objectsOf({ objects }: Entry): JsonObject[] {
  return [...objects].map(([key, variant]) => pool[key]?.(variant) ?? assert.fail(key));
}

// deno-lint-ignore no-explicit-any -- the test looks at objects of many kinds
type Live = Record<string, any>;

const keyOf = ({ kind, metadata }: Live): string => `${kind}/${metadata.name}`;

async function liveObjects(site: AddonSite): Promise<Map<string, Live>> {
  const kinds = "configmaps,secrets,serviceaccounts,pvc,services,deployments,clusterroles";
  const { items } = JSON.parse(await site.kubectl(`get ${kinds} --namespace=shop --output=json`));
  const isOwnRecord = ({ type }: Live) => type === "helm.sh/release.v1";
  return new Map(
    items.filter((one: Live) => keyOf(one) in pool || isOwnRecord(one)).map((
      one: Live,
    ) => [keyOf(one), one]),
  );
}

/** Leaves out what differs between two installations of the same object. */
function content(
  { metadata: { labels = {}, annotations = {} }, status: _, spec, ...rest }: Live,
): object {
  delete annotations["deployment.kubernetes.io/revision"];
  return {
    ...rest,
    labels,
    annotations,
    spec: { ...spec, clusterIP: undefined, clusterIPs: undefined },
  };
}

/** What the API server makes of the objects if they are new, with the marks that Helm adds. */
async function freshInstallation(
  site: AddonSite,
  entries: readonly Entry[],
): Promise<Map<string, object>> {
  const items = entries.flatMap((entry) =>
    objectsOf(entry).map((one) => {
      const annotations = {
        "meta.helm.sh/release-name": entry.name,
        "meta.helm.sh/release-namespace": "shop",
      };
      const marks = entry.isChart &&
        { annotations, labels: { "app.kubernetes.io/managed-by": "Helm" } };
      return { ...one, metadata: { name: `new-${(one["metadata"] as Live)["name"]}`, ...marks } };
    })
  );
  const extra = [configMap("list"), configMap("of-two")];
  await site.write(
    "/run/fresh.json",
    JSON.stringify({ apiVersion: "v1", kind: "List", items: [...items, ...extra] }),
  );
  const created = await site.kubectl(
    `create --dry-run=server -f /run/fresh.json -o 'jsonpath={@}{"\\n"}'`,
  );
  const objects: Live[] = created.split("\n").slice(0, -extra.length).map((line) =>
    JSON.parse(line)
  );
  return new Map(objects.map((one) => [keyOf(one).replace("/new-", "/"), content(one)]));
}

/** The deletions that an administrator has asked for since the last call, apart from the records of Helm and hakube. */
async function auditedDeletions(site: AddonSite, seen: Set<string>): Promise<string[]> {
  const { stdout } = await site.api.shell(
    `grep '"verb":"delete' /var/log/kubernetes/audit/audit.log`,
  );
  const events: Live[] = stdout.split("\n").filter(Boolean).map((line) => JSON.parse(line));
  return events.filter(({ auditID, user }) =>
    user.username === "kubernetes-admin" && !seen.has(auditID) && seen.add(auditID)
  )
    .map(({ objectRef: { resource, name } }) => `${resource}/${name}`)
    .filter((one) => !/^secrets\/(sh\.helm\.release\.v1\.|hakube-addon-)/.test(one));
}

function planned({ fields }: Applied, action: string): string[] {
  return (fields.addons?.objects ?? []).filter((one) => one.action === action).map((
    { kind, name },
  ) => `${kind}/${name}`);
}

Deno.test("random edits keep the objects that stay, delete only what the plan lists, and end like a new installation", async () => {
  await using site = await AddonSite.start();
  const chance = new Chance(readInteger("HAKUBE_FUZZ_SEED") ?? 1);
  const definition = new Definition(chance);
  const kinds = Object.keys(definition.edits);
  const rounds = Array.from(
    { length: readInteger("HAKUBE_ADDON_ROUNDS") ?? 1 },
    () => chance.choose(kinds, kinds.length),
  );
  const [story, audited, kept] = [[] as string[], new Set<string>(), new Set<string>()];
  const uids = new Map<string, string>();
  let deletions = 0;

  const apply = async (changesLeft?: number): Promise<Applied> => {
    site.helm = chance.next() < 0.5 ? 3 : 4;
    for (const key of uids.keys()) if (!definition.keys.includes(key)) uids.delete(key);
    const result = await site.apply(definition.addons, { removesAddons: true }, changesLeft);
    story.push(`${result.text}\nexit code ${result.code}, with ${changesLeft ?? "all"} changes`);
    assert.ok(
      result.code === 0 || result.code === 137 && changesLeft !== undefined,
      `${story.join("\n\n")}\n${result.output}`,
    );
    const listed = planned(result, "delete").map((key) => key.toLowerCase().replace("/", "s/"));
    const deleted = await auditedDeletions(site, audited);
    assert.deepEqual(deleted.filter((one) => !listed.includes(one)), [], story.join("\n\n"));
    deletions += deleted.length;
    for (const key of planned(result, "keep")) kept.add(key);
    return result;
  };

  definition.add();
  for (const kind of ["add", ...rounds.flat()]) {
    definition.edit(kind);
    story.push(`=== ${kind}`);
    if (
      chance.next() < 0.4 && (await apply(Math.floor(chance.between(0, 8)))).code !== 0 &&
      chance.next() < 0.5
    ) {
      // The user changes their mind while the last change is half done.
      definition.edit(chance.choose(kinds, 1)[0] ?? "");
    }
    await apply();
    const told = story.join("\n\n");
    const [live, fresh] = [
      await liveObjects(site),
      await freshInstallation(site, definition.entries),
    ];
    const releases = [...live.values()].flatMap(({ metadata }) =>
      metadata.labels?.owner ? [metadata.labels.name] : []
    );
    assert.deepEqual(
      new Set(releases),
      new Set(definition.entries.filter((one) => one.isChart).map(({ name }) => name)),
      told,
    );
    const others = [...live.keys()].filter((key) => key in pool && !fresh.has(key));
    assert.deepEqual(others.filter((key) => !kept.has(key)), [], told);
    for (const [key, expected] of fresh) {
      const found = live.get(key) ?? assert.fail(`${key} is missing\n${told}`);
      assert.equal(
        found["metadata"].uid,
        uids.get(key) ?? found["metadata"].uid,
        `${key}\n${told}`,
      );
      const actual = content(found);
      assert.deepEqual(
        actual,
        expected,
        `${JSON.stringify(actual)}\n${JSON.stringify(expected)}\n${told}`,
      );
      uids.set(key, found["metadata"].uid);
    }
    assert.deepEqual(
      (await site.plan(definition.addons, { removesAddons: true })).stages,
      [],
      told,
    );
  }
  assert.ok(deletions > 0, "the audit log has the deletions");
});
