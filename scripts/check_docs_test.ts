import assert from "node:assert/strict";
import { docsFindings } from "./check_docs.ts";
import type { Finding } from "./finding.ts";
import { repositoryFiles } from "./repository_files.ts";
import { commandLineFindings } from "./rules/command_line_rules.ts";
import { dependencyFindings } from "./rules/dependency_rules.ts";
import { docCommentFindings, folderCommentFindings } from "./rules/doc_comment_rules.ts";
import { forbiddenTextFindings } from "./rules/forbidden_text_rules.ts";
import { linkFindings } from "./rules/link_rules.ts";
import { referenceFindings } from "./rules/reference_rules.ts";
import { sizeFindings } from "./rules/size_rules.ts";
import { pageFindings } from "./rules/page_rules.ts";

/** Formats findings as `path:line [rule]`. */
function places(findings: readonly Finding[]): string[] {
  return findings.map(({ path, line, rule }) => `${path}:${line} [${rule}]`);
}

Deno.test("docsFindings() finds nothing in this repository", async () => {
  const files = await repositoryFiles();
  assert.ok(files.some(({ path }) => path === "CONTRIBUTING.md"), "the files were not found");
  assert.deepEqual(docsFindings(files), []);
});

Deno.test("docCommentFindings() finds exported functions without a doc comment", () => {
  const path = "src/spec/a.ts";
  const text = [
    "export function bare(): void {}",
    "// no doc comment",
    "export const arrow = (): void => {};",
    "/** */",
    "export async function empty(): Promise<void> {}",
  ].join("\n");
  assert.deepEqual(places(docCommentFindings([{ path, text }])), [
    "src/spec/a.ts:1 [doc-comment]",
    "src/spec/a.ts:3 [doc-comment]",
    "src/spec/a.ts:5 [doc-comment]",
  ]);
});

Deno.test("folderCommentFindings() wants exactly one comment about each folder", () => {
  const text = "/** This folder has things. */\n";
  const files = [
    { path: "src/none/a.ts", text: `import "x";\n${text}` },
    { path: "src/none/a_test.ts", text },
    { path: "src/one/a.ts", text: "" },
    { path: "src/one/b.ts", text },
    { path: "src/two/a.ts", text },
    { path: "src/two/b.ts", text },
  ];
  assert.deepEqual(folderCommentFindings(files).map(({ path }) => path), [
    "src/none/a.ts",
    "src/two/a.ts",
  ]);
});

Deno.test("docCommentFindings() ignores documented and internal functions, and constants", () => {
  const text = [
    "/** Does it. */",
    "export function documented(): void {}",
    "/** Does it. */",
    "// deno-lint-ignore no-explicit-any -- see there",
    "export const arrow = (): any => {};",
    "function inner(): void {}",
    "export const number = 1;",
  ].join("\n");
  assert.deepEqual(docCommentFindings([{ path: "src/spec/a.ts", text }]), []);
  const bare = "export function bare(): void {}";
  assert.deepEqual(docCommentFindings([{ path: "src/spec/a_test.ts", text: bare }]), []);
});

Deno.test("referenceFindings() finds missing, outdated and obsolete pages", () => {
  const pages = ["a", "b", "c"].map((name) => ({
    path: `docs/reference/${name}.md`,
    text: "one\ntwo\n",
  }));
  const files = [
    { path: "docs/reference/a.md", text: "one\ntwo\n" },
    { path: "docs/reference/b.md", text: "one\nzwei\n" },
    { path: "docs/reference/d.md", text: "" },
  ];
  assert.deepEqual(places(referenceFindings(files, pages)), [
    "docs/reference/b.md:2 [reference]",
    "docs/reference/c.md:1 [reference]",
    "docs/reference/d.md:1 [reference]",
  ]);
  assert.deepEqual(referenceFindings(pages, pages), []);
});

Deno.test("linkFindings() finds broken links", () => {
  const files = [
    { path: "src/spec/spec.ts", text: "" },
    { path: "docs/other.md", text: "# A heading, with `code`\n\n# Twice\n\n# Twice\n" },
    {
      path: "docs/page.md",
      text: [
        "[a](other.md) [b](../src/spec/spec.ts) [c](../src/) [d](https://example.com/x.md)",
        "[e](other.md#a-heading-with-code) [f](other.md#twice-1) [g](#own)",
        "",
        "# Own",
        "[h](gone.md) ![i](../gone.png)",
        "[j](other.md#gone) [k](#gone)",
        "`[l](gone.md)`",
        "```",
        "[m](gone.md)",
        "```",
        "[n]: gone.md",
      ].join("\n"),
    },
  ];
  assert.deepEqual(places(linkFindings(files)), [
    "docs/page.md:5 [links]",
    "docs/page.md:5 [links]",
    "docs/page.md:6 [links]",
    "docs/page.md:6 [links]",
    "docs/page.md:11 [links]",
  ]);
});

const tasks = { path: "deno.json", text: `{ "tasks": { "ok": {} } }` };

Deno.test("commandLineFindings() finds invalid commands, and commands that no test runs", () => {
  const text = [
    "`hakube instal` and `hakube etcd snapshot` and `hakube install --yess`",
    "```sh",
    "hakube render cluster.json --prune && hakube rendre cluster.json",
    "hakube ssh # which node?",
    "kubectl get nodes",
    "deno task ok",
    "```",
    "",
    "<!-- not run: tests/gone_test.ts does -->",
    "",
    "```sh",
    'hakube images cluster.json --format "crane" | xargs -n2 crane copy',
    "kubectl get nodes <file",
    "deno task gone",
    "hakube logs cluster.json \\",
    "  --timeline --follow",
    "```",
    "```text",
    "  hakube etcd recover",
    "hakube: 3 nodes",
    "```",
  ].join("\n");
  assert.deepEqual(
    places(commandLineFindings([tasks, { path: "a.md", text }])),
    [
      ...["a.md:3", "a.md:4", "a.md:5", "a.md:6", "a.md:11", "a.md:14", "a.md:16", "a.md:19"],
      ...["a.md:1", "a.md:1"],
    ].map((place) => `${place} [command-lines]`),
  );
});

Deno.test("commandLineFindings() accepts valid commands, explained exceptions and historical pages", () => {
  const text = [
    "`hakube reset DEFINITION NODE..`, `hakube completions SHELL`, `hakube --version`",
    "```sh",
    "$ npx --yes deno@2.9.6 task hakube diff cluster.json >'a file' # written",
    "```",
    "<!-- not run: it needs machines -->",
    "```sh",
    'server=https://$(tofu output -raw name):6443; hakube kubeconfig c.json --server "$server"',
    "deno task ok",
    "```",
    "<!-- file: hook.sh -->",
    "```bash",
    "kubectl get nodes",
    "```",
  ].join("\n");
  const old = { path: "CHANGELOG.md", text: "`hakube gone`" };
  assert.deepEqual(commandLineFindings([tasks, old, { path: "a.md", text }]), []);
});

Deno.test("commandLineFindings() finds programs and tests that do not exist", () => {
  const text = [
    "`deno test -P=tests tests/vm` and `deno run -P=tests tests/vm/a.ts --write`",
    "`deno test -P=tests tests/v`",
    "`deno run -P=release --allow-write scripts/gone.ts`",
  ].join("\n");
  const findings = commandLineFindings([{ path: "tests/vm/a.ts", text: "" }, {
    path: "a.md",
    text,
  }]);
  assert.deepEqual(places(findings), ["a.md:2 [command-lines]", "a.md:3 [command-lines]"]);
});

Deno.test("commandLineFindings() accepts a missing definition, but no other missing argument", () => {
  const lines = ["etcd recover m0", "etcd recover", "etcd recover a.yaml", "assets import"];
  const text = ["```sh", ...lines.map((line) => `hakube ${line}`), "```"].join("\n");
  assert.deepEqual(commandLineFindings([{ path: "a.md", text }]).map(({ line }) => line), [
    3,
    4,
    5,
  ]);
});

Deno.test("dependencyFindings() requires exact versions and explanations", () => {
  const config = `{
  "imports": {
    "a": "npm:a@1.2.3",
    "@b/c": "npm:@b/c@^1.2.3",
    "d": "npm:d@1.2.3"
  }
}`;
  const reasons = "# Dependencies\n" +
    "| `@std/x` | `d` | there |\n| package | reason |\n| `a`, `@b/c` | why |\n";
  const files = [
    { path: "deno.json", text: config },
    { path: "docs/development/dependencies.md", text: reasons },
  ];
  assert.deepEqual(dependencyFindings(files).map(({ line, message }) => `${line} ${message}`), [
    "4 @b/c needs an exact version",
    "5 d is not explained in docs/development/dependencies.md",
  ]);
});

// In parts, because the rule also checks this file.
const registry = ["https://registry.", "npm", "js.org/zod"].join("");
const home = ["/", "home/", "jane"].join("");

Deno.test("forbiddenTextFindings() finds registries, home directories and this machine's paths", () => {
  const text = `a\n${registry}\n${home}/hakube/x.ts\n/srv/code/hakube/deno.json\n`;
  const machine = ["/srv/code/hakube/", "/app"];
  assert.deepEqual(places(forbiddenTextFindings([{ path: "a.md", text }], machine)), [
    "a.md:2 [registry-host]",
    "a.md:3 [machine-path]",
    "a.md:4 [machine-path]",
  ]);
  assert.deepEqual(forbiddenTextFindings([{ path: "deno.lock", text }], machine), []);
});

Deno.test("forbiddenTextFindings() ignores paths on nodes, examples and relative paths", () => {
  const text = "HOME=/root /etc/kubernetes /home/me/.ssh templates/network/flannel.sh ~/work/x\n" +
    "https://pkgs.k8s.io registry.k8s.io src/code/hakube/deno.json /application\n";
  assert.deepEqual(forbiddenTextFindings([{ path: "a.md", text }], ["/code/hakube", "/app"]), []);
});

Deno.test("sizeFindings() finds long functions in TypeScript and bash", () => {
  const body = "  a;\n".repeat(49);
  const files = [
    { path: "src/spec/a.ts", text: `function long() {\n${body}}\n` },
    { path: "src/spec/b.ts", text: `const b = {\n method() {\n${body} }\n};\n` },
    { path: "src/spec/c.ts", text: `const long = () => {\n${body}};\n` },
    { path: "templates/d.sh.eta", text: `\nlong() { # what\n${body}}\n` },
  ];
  assert.deepEqual(places(sizeFindings(files)), [
    "src/spec/a.ts:1 [function-size]",
    "src/spec/b.ts:2 [function-size]",
    "src/spec/c.ts:1 [function-size]",
    "templates/d.sh.eta:2 [function-size]",
  ]);
});

Deno.test("sizeFindings() ignores functions at the limit, and other folders", () => {
  const body = "  a;\n".repeat(48);
  assert.deepEqual(
    sizeFindings([
      { path: "src/spec/a.ts", text: `function short() {\n${body}}\n` },
      { path: "templates/b.sh", text: `short() {\n${body}}\nother() { :; }\n${body}` },
      { path: "scripts/c.ts", text: "a;\n".repeat(250) },
      { path: "docs/d.md", text: "a\n".repeat(300) },
    ]),
    [],
  );
});

Deno.test("pageFindings() finds messages that name a page of the documentation", () => {
  const text = '// see docs/a.md\nconst hint = "see docs/a.md#b";\n';
  const files = ["src/a.ts", "src/a_test.ts", "templates/a.sh"].map((path) => ({ path, text }));
  assert.deepEqual(places(pageFindings(files)), [
    "src/a.ts:2 [page-in-message]",
    "templates/a.sh:2 [page-in-message]",
  ]);
});
