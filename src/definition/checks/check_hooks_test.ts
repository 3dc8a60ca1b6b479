import { deepEqual, equal, match } from "node:assert/strict";
import { definitionDeps } from "../../../tests/support/samples/definition_deps.ts";
import {
  brokenRules,
  textProblems,
} from "../../../tests/support/in_process/definition_problems.ts";
import { validDefinition } from "../../../tests/support/fakes/valid_definition.ts";
import { hookTextProblem } from "./check_hooks.ts";

Deno.test("checkHooks() requires bundled hooks or readable scripts", () => {
  const hooks = { preinstall: "aws.sh.j2", networkProvider: "none" };
  deepEqual(brokenRules({ hooks, podNetworkMTU: undefined }), []);
  deepEqual(brokenRules({ hooks: { preinstall: "asw" } }), ["unknown-hook /hooks/preinstall"]);
  deepEqual(brokenRules({ hooks: { postinstall: "aws" } }), ["unknown-hook /hooks/postinstall"]);
  deepEqual(brokenRules({ hooks: { preinstall: "./gone" } }), ["hook-file /hooks/preinstall"]);
});

Deno.test("checkHooks() suggests the hook that was misspelled", () => {
  const text = JSON.stringify(validDefinition({ hooks: { networkProvider: "flanel" } }));
  match(String(textProblems(text).at(-1)?.hint), /did you mean "flannel"\?/);
});

Deno.test("checkHooks() requires a network provider", () => {
  const rules = (networkProvider: unknown) =>
    brokenRules({ hooks: { networkProvider }, podNetworkMTU: undefined });
  deepEqual(rules(null), ["no-network /hooks/networkProvider"]);
  deepEqual(rules("romana"), ["unknown-hook /hooks/networkProvider"]);
  deepEqual(rules("./weave/weave.sh"), []);
});

Deno.test("checkHooks() also checks the default network provider", () => {
  const bundledHooks = { ...definitionDeps().bundledHooks, networkProvider: ["none"] };
  const rules = brokenRules({ hooks: undefined, mirrors: undefined }, { bundledHooks });
  deepEqual(rules, ["unknown-hook /hooks/networkProvider"]);
});

Deno.test("checkHooks() rejects scripts that cannot be part of a boot script", () => {
  const hooks = { postinstall: "./empty.sh" };
  const rules = brokenRules({ hooks }, { hookText: () => "" });
  deepEqual(rules, ["hook-text /hooks/postinstall"]);
});

Deno.test("hookTextProblem() accepts bash, with or without a shebang", () => {
  for (
    const text of [
      "echo ok\n",
      "#!/bin/bash\ntrue\n",
      "#! /usr/bin/env bash\ntrue",
      "#!/bin/sh -e\n:\n",
      'export AWS_SECRET_ACCESS_KEY="$(cat /etc/aws.key)"\n',
    ]
  ) {
    equal(hookTextProblem(text), undefined, text);
  }
});

Deno.test("hookTextProblem() describes the problem", () => {
  const wrong: readonly (readonly [string, string])[] = [
    ["", "is empty"],
    [" \n\t", "is empty"],
    ["echo\0", "contains a NUL character"],
    ["echo \ufffd", "is not UTF-8"],
    ["echo\r\n", "has Windows line endings, which bash does not accept"],
    ["echo \u202e", "contains invisible characters that change the text direction"],
    ["#!/usr/bin/python3\n", "is not a bash script, according to its first line"],
  ];
  for (const [text, message] of wrong) equal(hookTextProblem(text), message);
});
