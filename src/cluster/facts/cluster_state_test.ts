import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { gzipSync } from "node:zlib";
import { apiList, nodeJson } from "../../../tests/support/samples/api_lists.ts";
import { parseNodes } from "./cluster_state.ts";
import { stateAnswers } from "./state_protocol.ts";

const list = apiList([nodeJson("m0"), nodeJson("w0", { annotations: { text: '\\"]}\\' } })]);

/** The nodes that hakube finds if a master sends these bytes. */
function namesIn(bytes: Buffer): string[] {
  const answer = { apiServer: "", nodes: bytes.toString("base64"), etcdFiles: "" };
  return parseNodes(stateAnswers.versions.parse(answer).nodes).map(({ name }) => name);
}

Deno.test("a list that breaks off has no nodes, so that none seems to be missing", () => {
  const plain = Buffer.from(list.slice(0, -1));
  for (const bytes of [plain, gzipSync(list)]) {
    assert.deepEqual(namesIn(bytes), ["m0", "w0"]);
    for (let length = 0; length < bytes.length; length++) {
      assert.deepEqual(namesIn(bytes.subarray(0, length)), [], `${length} bytes`);
    }
  }
});

Deno.test("a list with a damaged object has no nodes", () => {
  assert.deepEqual(parseNodes(apiList([nodeJson("m0"), '{"metadata":nothing}'])), []);
});

Deno.test("only the items of a list are nodes", () => {
  const names = parseNodes(list.replace('"1"', `"1","other":${nodeJson("w9")}`));
  assert.deepEqual(names.map(({ name }) => name), ["m0", "w0"]);
});

Deno.test("a master cannot make hakube unpack a list without end", () => {
  const spaces = gzipSync(" ".repeat(2 ** 20));
  const padded = (mebibytes: number): Buffer =>
    Buffer.concat([...Array<Buffer>(mebibytes).fill(spaces), gzipSync(list)]);
  assert.deepEqual(namesIn(padded(2)), ["m0", "w0"]);
  assert.deepEqual(namesIn(padded(129)), []);
});
