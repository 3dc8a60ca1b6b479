import assert from "node:assert/strict";
import { runInit, textOf } from "../../../tests/support/in_process/run_init.ts";
import { terraformFormat } from "./input_limits.ts";
import { parseToolOutput, readToolOutput } from "./tool_output.ts";

const output = JSON.stringify(
  { masters: { value: ["10.0.0.5"] }, note: { value: '"[//' } },
  null,
  2,
);

Deno.test("init reads an output as editors and Windows save it", async () => {
  const init = async (stdin: string) =>
    textOf((await runInit(["--terraform", "-"], {}, { stdin })).files);
  const expected = await init(output);
  assert.match(expected, /"privateIP": "10\.0\.0\.5"/);
  const variants = [
    `\ufeff${output}`,
    `\ufeff\ufeff${output}\n\n`,
    output.replaceAll("\n", "\r\n"),
    output.replaceAll("\n", "\r"),
    `// my "cluster\n${output}`,
  ];
  for (const variant of variants) assert.equal(await init(variant), expected);
});

Deno.test("parseToolOutput() says why a text is not JSON", () => {
  const reasons = {
    " \n": "it is empty",
    'masters = ["10.0.0.5"]': "it is not JSON",
    "[kube_node]\nnode1": "it is not JSON",
    [[...output].join("\0")]: "it is not UTF-8, or UTF-16 with a byte order mark",
    [`[WARNING]: no inventory\n${output}`]: "it has other text before the JSON",
    [`${output}\n${output}`]: "it has other text after the JSON",
    [output.slice(0, -1)]: "the JSON is incomplete",
    [output.slice(0, output.indexOf("0.5"))]: "the JSON is incomplete",
    [output.replace("]", ",]")]: "it has a comma before a closing bracket",
    [output.replace(":", "=")]: "the JSON is invalid",
  };
  for (const [text, reason] of Object.entries(reasons)) {
    assert.deepEqual(parseToolOutput(text, "x.json", terraformFormat), {
      value: undefined,
      reason,
    });
  }
});

Deno.test("parseToolOutput() accepts a text up to its limits", () => {
  const parse = (text: string) =>
    parseToolOutput(text, "x.json", { ...terraformFormat, maxValues: 200 });
  const nested = (levels: number) => "[".repeat(levels) + "]".repeat(levels);
  assert.ok(parse(nested(100)).value);
  assert.throws(() => parse(nested(101)), /x\.json is too large to import: .* 100 levels/);
  assert.throws(() => parse(`/* " */${nested(100_000)}`), /100 levels/);
  assert.ok(parse(JSON.stringify(Array(200).fill("[,"))).value);
  assert.throws(() => parse(JSON.stringify(Array(201).fill(0))), /200 values/);
});

Deno.test("readToolOutput() stops reading a pipe that never ends", async () => {
  const files = {
    stat: () => Promise.resolve({ kind: "other", mode: 0o600, size: 0 } as const),
    async *readChunks() {
      const chunk = new Uint8Array(1024 * 1024);
      for (let count = 0; count < 33; count++) yield chunk;
      assert.fail("it read too much");
    },
  };
  const readInput = (maxBytes: number) => Promise.resolve(new Uint8Array(maxBytes + 1));
  for (const path of ["pipe", "-"]) {
    await assert.rejects(
      readToolOutput(path, path, terraformFormat, { files, readInput }),
      /more than 32 MiB/,
    );
  }
});
