import assert from "node:assert/strict";
import { loginOf } from "../../spec/site/mirror_access.ts";
import { parseLoginFile } from "./login_file.ts";

const urls = ["https://registry-1.docker.io", "https://a.example:5000/v2/team"];
const parse = (content: unknown) =>
  parseLoginFile(typeof content === "string" ? content : JSON.stringify(content), "file", { urls });

Deno.test("a login can be a long token, or Google's key in each of its forms", () => {
  assert.deepEqual(parse(`AWS:${"a".repeat(5000)}\r\n`), {
    user: "AWS",
    password: "a".repeat(5000),
  });
  const key = { type: "service_account", private_key: "a b\n" };
  for (
    const text of [JSON.stringify(key), JSON.stringify(key, null, 2)].flatMap((
      one,
    ) => [one, `_json_key:${one}`])
  ) {
    assert.deepEqual(parse(text), { user: "_json_key", password: JSON.stringify(key) });
  }
});

Deno.test("each server gets only its own entry of Docker's file", () => {
  const auths = {
    "https://index.docker.io/v1/": { auth: btoa("hub:one") },
    "a.example": { auth: btoa("other:two") },
    "a.example:5000": { username: "team", password: "three" },
  };
  for (const config of [{ auths }, auths]) {
    const files = new Map([["file", parse(config)]]);
    assert.deepEqual(
      [...urls, "https://a.example"].map((url) =>
        loginOf({ credentialsFile: "file", url }, files)?.password
      ),
      ["one", "three", undefined],
    );
  }
  assert.throws(
    () => parse({ auths: {}, credsStore: "desktop" }),
    /for docker.io to a credential helper/,
  );
  assert.throws(() => parse({ auths: {} }), /no user and password for docker.io/);
  for (const text of [JSON.stringify({ auths }).slice(0, -1), ".dockerconfigjson: e30="]) {
    assert.throws(() => parse(text), /does not contain/);
  }
});
