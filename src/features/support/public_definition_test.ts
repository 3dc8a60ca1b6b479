import assert from "node:assert/strict";
import * as z from "zod";
import { fileUseOf } from "../../definition/keys/file_key.ts";
import { listKeys } from "../../definition/keys/list_keys.ts";
import { formsOf } from "../../definition/keys/schema_at.ts";
import { releaseCatalog } from "../../spec/release_catalog.ts";
import { LeftOutValues } from "./left_out.ts";
import { publicDefinition, publicPointer } from "./public_definition.ts";

/** A definition with only this value. @param path as in the reference, such as `masters[].labels` */
function definitionWith(path: string, value: unknown): unknown {
  return path.replaceAll("[]", ".[]").split(".").reduceRight(
    (inner, part) => part === "[]" ? [inner] : { [part.startsWith("<") ? "a" : part]: inner },
    value,
  );
}

function shown(definition: unknown): string {
  return JSON.stringify(publicDefinition(definition, new LeftOutValues()));
}

Deno.test("publicDefinition() takes no password from any key, in any form", () => {
  for (const { path, schema } of listKeys(releaseCatalog)) {
    const isPath = formsOf(schema).some(fileUseOf);
    const isText = formsOf(schema).every((form) => form instanceof z.ZodStringFormat);
    const texts = ["ann:Tulip_1@a", "ann:Tulip%1", "https://a.example/Tulip?b=Tulip", "red Tulip"];
    for (const text of [...texts, ...isPath ? ["Tulip", "./Tulip"] : []]) {
      for (const value of [text, [text], { [text]: null }, { a: text }, [{ [text]: 1 }]]) {
        // The name of a unit may have all of these characters.
        if (/services$|restart$/.test(path) && text === texts[0]) continue;
        assert.doesNotMatch(shown(definitionWith(path, value)), /Tulip/, path);
      }
    }
    if (isText) assert.doesNotMatch(shown(definitionWith(path, 471147)), /471147/, path);
  }
});

Deno.test("publicDefinition() takes the values that a bug report needs", () => {
  const definition = {
    clusterName: "lab",
    kubernetesVersion: "1.37.3",
    sshLoginUser: "debian",
    sshJumpHost: "ops@jump.example:2222",
    masters: ["10.0.0.1", { nodeName: "m1", privateIP: "10.0.0.2", schedulable: true }],
    podNetwork: { provider: "cilium", encryption: "wireguard" },
    etcd: { quotaBytes: "8Gi", electionTimeout: "5s" },
    host: {
      sysctl: { "vm.swappiness": 1 },
      mounts: [{ path: "/var/lib/etcd", options: "noatime" }],
    },
    mirrors: { images: { "registry.k8s.io": "https://images.example:5000" } },
    kubeadm: {
      kubeletConfiguration: { maxPods: 50, evictionHard: { "memory.available": "5%" } },
      clusterConfiguration: { apiServer: { extraArgs: [{ name: "event-ttl", value: "2h" }] } },
    },
  };
  assert.equal(shown(definition), JSON.stringify(definition));
});

Deno.test("publicDefinition() takes no number that another program may read as a password", () => {
  const scheduler = {
    extraEnvs: [{ name: "PIN", value: "4711" }],
    extraArgs: [{ name: "pin", value: "4711" }],
  };
  const kubeletConfiguration = { staticPodURLHeader: { pin: ["4711"] }, pin: 4711 };
  const definition = {
    kubeadm: { clusterConfiguration: { scheduler }, kubeletConfiguration },
    addons: [{ values: { pin: 4711 } }],
    pin: 4711,
  };
  assert.doesNotMatch(shown(definition), /4711|pin/i);
});

Deno.test("publicPointer() names only known keys", () => {
  const definition = { masters: [{ sshPort: 0, Tulip: 1 }], addons: [{ values: { Tulip: 1 } }] };
  const table = [
    ["/masters/0/sshPort", "/masters/0/sshPort"],
    ["/masters/0/privateIP", "/masters/0/privateIP"],
    ["/masters/0/Tulip", "/masters/0/[key 2]"],
    ["/addons/0/values/Tulip", "/addons/0/values/[left out]"],
  ] as const;
  for (const [pointer, expected] of table) {
    assert.equal(publicPointer(definition, pointer), expected);
  }
});
