import assert from "node:assert/strict";
import { chooseSource, findObstacle, findShortages, type MachineFacts } from "./choose_way.ts";

const suitable: MachineFacts = {
  system: "linux",
  isRoot: true,
  distribution: "debian",
  codename: "bookworm",
  architecture: "x86_64",
  memory: 4096,
  disk: 20_000,
};
const options = {
  masters: 3,
  workers: 2,
  fromSource: false,
  prebuilt: false,
  onlyPublic: false,
  yes: false,
};

Deno.test("findObstacle() finds out why a machine cannot run the containers", () => {
  assert.equal(findObstacle(suitable), undefined);
  assert.equal(findObstacle({ ...suitable, distribution: "ubuntu", codename: "noble" }), undefined);
  const mac = { ...suitable, system: "darwin", distribution: "", codename: "" };
  assert.equal(findObstacle(mac), "system");
  assert.equal(findObstacle({ ...suitable, codename: "bullseye" }), "distribution");
  assert.equal(findObstacle({ ...suitable, isRoot: false }), "root");
});

Deno.test("findShortages() lists everything that a machine has too little of", () => {
  assert.deepEqual(findShortages(suitable, options), []);
  const small = { ...suitable, architecture: "riscv64", memory: 1024, disk: 2048 };
  assert.deepEqual(findShortages(small, options), [
    "Kubernetes has packages for amd64 and arm64, not for riscv64",
    "3 masters and 2 workers need 2.9 GiB of memory; 1.0 GiB is available",
    "3 masters and 2 workers need 10.0 GiB of disk space; 2.0 GiB is free",
  ]);
  assert.equal(findShortages({ ...suitable, memory: 3000 }, options, "programs").length, 2);
  const smallest = { ...options, masters: 1, workers: 0 };
  assert.deepEqual(findShortages({ ...suitable, memory: 1536 }, smallest), []);
});

Deno.test("chooseSource() uses a mirror only if necessary, and explains why there is none", () => {
  assert.equal(chooseSource([]), "public");
  assert.equal(chooseSource(["pkgs.k8s.io"], "programs"), "mirror");
  assert.equal(chooseSource([], "nothing"), "mirror");
  assert.deepEqual(chooseSource(["pkgs.k8s.io", "github.com"], { cannot: "Go is missing" }), {
    problems: ["cannot reach pkgs.k8s.io, github.com", "Go is missing"],
  });
  assert.deepEqual(chooseSource([], { cannot: "Go is missing" }), { problems: ["Go is missing"] });
});
