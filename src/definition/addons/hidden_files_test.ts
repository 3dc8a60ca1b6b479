import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { hiddenFileFilter } from "./hidden_files.ts";

Deno.test("hiddenFileFilter() keeps a file that the chart names, and none with a similar name", () => {
  const cases = [
    ['.Files.Get ".config/a"', "", ".config", true],
    ['.Files.Glob ".env*"', "", ".env.prod", true],
    ["$.Files.Get `.npmrc`", "", ".npmrc", true],
    ['.Files.Glob "files/*"', "", "files/.gitconfig", true],
    [".Files.Get .Values.file", "file: '.npmrc' # for npm", ".npmrc", true],
    [".Files.Get .", "files:\r\n- .npmrc\r\n", ".npmrc", true],
    ['.Files.Get "a" | include "app.env"', "", ".env", false],
    ['.Files.Get .env | regexFind ".*"', 'path: "/app/.env" # or: .env', ".env", false],
  ] as const;
  for (const [action, values, path, expected] of cases) {
    const texts = {
      "Chart.yaml": "",
      "templates/a.yaml": `{{ ${action} }}`,
      "values.yaml": values,
    };
    const files = new Map(Object.entries(texts).map(([name, text]) => [name, Buffer.from(text)]));
    assert.equal(hiddenFileFilter(files)(path), expected, `${action} ${values}`);
  }
});
