import assert from "node:assert/strict";
import { checkText } from "../../tests/support/property/rendered_definition.ts";
import { definitionDigest } from "./definition_digest.ts";

const node = { nodeName: "m0", privateIP: "10.88.0.10" };
const short = { clusterName: "lab", masters: [node] };

const complete = (written: object) => checkText(JSON.stringify(written)).definition;
const digest = (written: object) => definitionDigest(complete(written));

Deno.test("definitionDigest() is the same in every release", () => {
  assert.equal(digest(short), "fe0957126841ba4ef2b0b904bcb0806661604312f11cf4170022130371ecc21c");
  const others = {
    loadBalancer: { type: "keepalived" },
    masterLoadBalancerAddress: "10.88.0.9",
    workers: [{
      privateIP: "10.88.0.20",
      labels: { a: "b" },
      taints: [{ key: "c", effect: "NoSchedule" }],
    }],
    mirrors: { images: { "ghcr.io": "https://images.example.com" } },
    kubeadm: { kubeletConfiguration: { maxPods: 200 } },
  };
  assert.equal(
    digest({ ...short, ...others }),
    "374a740e32e024aa34b120ea3cb5bcd0ed4ac49a48b7a7b942f80998098765d3",
  );
});

Deno.test("definitionDigest() ignores the order of keys, defaults, versions and ignorePreflight", () => {
  for (
    const same of [
      { masters: [node], clusterName: "lab" },
      { ...short, audit: true, workers: [], hooks: { networkProvider: "flannel" } },
      { ...short, kubernetesVersion: "1.36.1" },
      { ...short, ignorePreflight: ["cpus"] },
    ]
  ) assert.equal(digest(same), digest(short), JSON.stringify(same));
});

Deno.test("definitionDigest() depends on every other value, and on the texts of files", () => {
  const digests = [
    {},
    { audit: false },
    { masterFQDNs: ["a.example.com"] },
    { masterFQDNs: ["a.example.com", "b.example.com"] },
    { masters: [{ ...node, nodeName: "m1" }] },
    { masters: [{ ...node, schedulable: true }] },
    { workers: ["10.88.0.20", "10.88.0.21"] },
    { workers: ["10.88.0.21", "10.88.0.20"] },
    { hooks: { networkProvider: "none" } },
    { kubeadm: { kubeletConfiguration: { maxPods: 200 } } },
  ].map((values) => digest({ ...short, ...values }));
  const definition = complete(short);
  for (const text of ["true\n", "false\n"]) {
    const postinstall = { reference: "./hook.sh", source: "file", text } as const;
    digests.push(definitionDigest({ ...definition, hooks: { ...definition.hooks, postinstall } }));
    digests.push(definitionDigest({ ...definition, trustedCAs: [{ name: "site", pem: text }] }));
  }
  assert.equal(new Set(digests).size, digests.length);
});
