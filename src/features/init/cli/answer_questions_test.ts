import assert from "node:assert/strict";
import { rephraseForPrompt } from "./answer_questions.ts";

const messages: readonly (readonly [message: string, rephrased: string])[] = [
  [
    'masterLoadBalancerAddress "" is not an IPv4 address or a DNS name, with or without :port',
    "the API address is needed: an IPv4 address or a DNS name, with or without :port",
  ],
  ['clusterName "clusterName" is not x', 'the cluster name "clusterName" is not x'],
  ['nodeName "a" is that of masters[0] too', 'the name "a" is that of master number 1 too'],
  [
    'privateIP "10.32.0.1" is inside podNetworkCIDR "10.32.0.0/12"; choose another podNetworkCIDR',
    'the address "10.32.0.1" is inside the address range for pods "10.32.0.0/12"; ' +
    "choose another address range for pods",
  ],
  ['sshJumpHost "a \\" sshLoginUser" is', 'the jump host "a \\" sshLoginUser" is'],
  ["there is no master; write 1 or 3 of them", "there is no master; write 1 or 3 of them"],
];

Deno.test("rephraseForPrompt() replaces names of keys, but not in quoted input", () => {
  for (const [message, rephrased] of messages) {
    assert.equal(rephraseForPrompt(message), rephrased);
  }
});
