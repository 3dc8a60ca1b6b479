import { deepEqual, ok } from "node:assert/strict";
import { textProblems } from "../../support/in_process/definition_problems.ts";
import {
  neverAccepted,
  refusedByLists,
  textPaths,
  withText,
} from "../../support/samples/hostile_definitions.ts";
import { validDefinition } from "../../support/fakes/valid_definition.ts";
import { type JsonPath, toPointer } from "../../../src/definition/json_path.ts";

/** Returns true for strings that only reach the admin machine's file system or a serializer. */
function isFree(path: JsonPath): boolean {
  const pointer = toPointer(path);
  return /\/(sshLoginKey|cloudProviderConfig|credentialsFile)$/.test(pointer) ||
    /^\/kubeadm\/[a-zA-Z]+Configuration\//.test(pointer);
}

function isRejected(path: JsonPath, text: string): boolean {
  const problems = textProblems(JSON.stringify(withText(path, text), null, 1));
  ok(problems.every(({ line, column }) => line >= 1 && column >= 1));
  return problems.some((problem) =>
    problem.severity === "error" && problem.path === toPointer(path)
  );
}

Deno.test("checkDefinition() rejects control and invisible characters in every string", () => {
  const paths = textPaths(validDefinition());
  ok(paths.length > 60);
  for (const path of paths) {
    // Line feeds are allowed in strings that only a serializer reads.
    const isDocument = isFree(path) && path[0] === "kubeadm";
    const hostile = neverAccepted.filter((text) => !(isDocument && text === "a\nb"));
    deepEqual(hostile.filter((text) => !isRejected(path, text)), [], toPointer(path));
  }
});

Deno.test("checkDefinition() rejects strings that a shell or an option parser would interpret", () => {
  for (const path of textPaths(validDefinition()).filter((path) => !isFree(path))) {
    const accepted = refusedByLists.filter((text) => !isRejected(path, text));
    const isSchema = path[0] === "$schema";
    // $schema is for editors. hakube never opens it.
    deepEqual(accepted, isSchema ? ["../../etc", "--help"] : [], toPointer(path));
  }
});

Deno.test("checkDefinition() rejects hostile keys", () => {
  for (const key of [...neverAccepted, ...refusedByLists, "__proto__", "constructor", "toString"]) {
    const name = JSON.stringify(key);
    const text = JSON.stringify(validDefinition());
    const spots = [
      [`"clusterName":`, `${name}: 1, "clusterName":`],
      [`"nodeName":"master1"`, `${name}: 1, "nodeName":"master1"`],
      [`"disk":`, `${name}: 1, "disk":`],
      [`"localhost:5000":`, `${name}: 1, "localhost:5000":`],
      [`"cloudProvider":`, `${name}: 1, "cloudProvider":`],
    ] as const;
    for (const [before, after] of spots) {
      ok(text.includes(before));
      const problems = textProblems(text.replace(before, () => after));
      ok(problems.some(({ severity }) => severity === "error"), `${name} before ${before}`);
    }
  }
});
