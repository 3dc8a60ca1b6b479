import assert from "node:assert/strict";
import { ProgramFiles } from "../../../tests/support/fakes/cli_context.ts";
import { otherDefinitions } from "../../../tests/support/samples/other_definitions.ts";
import {
  resolvedAddon,
  resolvedDefinition,
} from "../../../tests/support/samples/resolved_definition.ts";
import { sampleNames, sampleSpec } from "../../../tests/support/rendered_samples.ts";
import { completeHost } from "../../definition/host_settings.ts";
import { newWorker } from "../../spec/autoscaling.ts";
import { clusterSpec } from "../../spec/cluster_spec.ts";
import { scriptNames } from "../../spec/scripts.ts";
import type { ClusterSpec } from "../../spec/spec.ts";
import { operationValuesFile, scriptRenderer } from "../render_script.ts";
import { readTemplates } from "../templates.ts";
import { addonFiles } from "./addon_files.ts";
import {
  bootLibrary,
  libraryFilesOf,
  libraryText,
  programLibraries,
  usedLibraryFiles,
} from "./library.ts";
import { calledFunctions, onlyCode, type ShellPiece, shellPieces } from "./shell_functions.ts";

/** shellcheck sees one file at a time. These tests check that the files of a run fit together. */

const templates = await readTemplates(new ProgramFiles());
const { library } = templates;
/** Between them, they have each load balancer and each package manager. */
const withScripts = await Promise.all(["minimal", "rocky", "keepalived", "ha"].map(sampleSpec));
const specs = [
  ...withScripts,
  ...await Promise.all((await sampleNames()).map(sampleSpec)),
  ...Object.values(otherDefinitions).map((keys) => clusterSpec(resolvedDefinition(keys))),
];

/** Everything that bash has loaded for one phase on one node. */
interface Run {
  readonly title: string;
  readonly phase: string;
  readonly isMaster: boolean;
  readonly libraryFiles: readonly string[];
  /** Without comments, and without the content of files. */
  readonly texts: readonly string[];
}

const workerScripts = [
  ...["fetch_old_versions", "roll_back_node"],
  ...["api_address", "apply_settings", "upgrade_node", "reboot_node", "ssh_key", "clean"],
  ...["restart_kubelet", "renew_kubelet", "load_balancer", "start_services", "pull_images"],
  ...["restore_pod_range", "rehearse"],
];

const addonValues = addonFiles(resolvedDefinition({ addons: [resolvedAddon()] }))
  .get("cluster/addons/web/settings.sh") ?? "";

function runsOf(spec: ClusterSpec): Run[] {
  const hasScripts = withScripts.includes(spec);
  const renderer = scriptRenderer(spec, templates);
  const values = renderer.sharedFiles.get(operationValuesFile) ?? "";
  const byRole = new Map(spec.nodes.map((one) => [one.node.role, one]));
  return [...byRole].flatMap(([role, nodeSpec]) => {
    const script = renderer.bootScript(nodeSpec, "key");
    const isMaster = role === "master";
    const phases = ["node", ...isMaster ? ["cluster"] : []];
    if (hasScripts) phases.push(...isMaster ? scriptNames : workerScripts);
    return phases.map((phase) => {
      const isBoot = phase === "node" || phase === "cluster";
      const libraryFiles = new Set([
        ...libraryFilesOf(script),
        ...isBoot ? [] : [`operations/${phase}.sh`],
      ]);
      for (const libraryFile of libraryFiles) {
        usedLibraryFiles(libraryText(library, libraryFile)).forEach((one) => libraryFiles.add(one));
      }
      const loaded = [...libraryFiles].filter((libraryFile) =>
        !libraryFile.startsWith("services/")
      );
      const own = [script, isBoot ? "" : values, phase === "addons" ? addonValues : ""].map((
        text,
      ) => onlyCode(text.replaceAll(/<<'(END_OF_FILE_*)'\n[^]*?^\1\n/gm, "\n")));
      const texts = [...own, ...loaded.map((libraryFile) => code.get(libraryFile) ?? "")];
      return {
        title: `${phase} on ${nodeSpec.node.nodeName}`,
        phase,
        isMaster,
        libraryFiles: [...libraryFiles],
        texts,
      };
    });
  });
}

const code = new Map([...library].map(([libraryFile, text]) => [libraryFile, onlyCode(text)]));
const runs = specs.flatMap(runsOf);

const knownPieces = new Map<string, ShellPiece[]>();

/** Most runs load the same texts. */
function piecesOf(texts: readonly string[]): ShellPiece[] {
  return texts.flatMap((text) => {
    const pieces = knownPieces.get(text) ?? shellPieces(text);
    knownPieces.set(text, pieces);
    return pieces;
  });
}

function functionsOf(texts: readonly string[]): Map<string, string> {
  return new Map(
    piecesOf(texts).flatMap(({ name, text }) => name === undefined ? [] : [[name, text]]),
  );
}

function matches(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].flatMap(([, words = ""]) => words.match(/\b[a-z_]\w*/g) ?? []);
}

function constantsIn(text: string): string[] {
  return [...text.matchAll(/^readonly .*/gm)].flatMap(([line]) =>
    line.match(/(?<= )\w+(?==)/g) ?? []
  );
}

/** The text outside of functions, and that of the functions which the steps can reach. */
function reachedText({ texts, phase }: Run): string {
  const functions = functionsOf(texts);
  const outside = piecesOf(texts).filter(({ name }) => name === undefined)
    .map(({ text }) => text).join("");
  return outside + calledFunctions(`${outside} ${phase}_steps`, functions)
    .map((name) => functions.get(name)).join("");
}

Deno.test("each file of the library is used, and each script of the table has one", () => {
  const { definition } = specs[0] as ClusterSpec;
  const used = new Set([
    ...runs.flatMap(({ libraryFiles }) => libraryFiles),
    ...Object.values(programLibraries).flat(),
    ...bootLibrary(definition, {
      ...newWorker(definition),
      ...completeHost({ fileText: () => "" }, { packages: ["jq"] }),
    }),
  ]);
  assert.deepEqual([...used].sort(), [...library.keys()].sort());
});

Deno.test("the library has no template tags, and shellPieces() loses none of its text", () => {
  for (const [libraryFile, text] of library) {
    assert.doesNotMatch(text, /<%/, libraryFile);
    const pieces = shellPieces(text);
    assert.equal(pieces.map((piece) => piece.text).join(""), text, libraryFile);
    const defined = text.replaceAll(/<<END\n[^]*?^END/gm, "").match(/^\w+(?=\(\) [{(])/gm);
    assert.deepEqual(pieces.flatMap(({ name }) => name ?? []), defined ?? [], libraryFile);
  }
});

Deno.test("no run defines a function twice, or changes a constant", () => {
  for (const { title, texts } of runs) {
    const names = piecesOf(texts).flatMap(({ name }) => name ?? []);
    assert.deepEqual(names.filter((name, index) => names.indexOf(name) !== index), [], title);
    const text = texts.join("");
    const constants = constantsIn(text);
    const twice = constants.filter((name, index) => constants.indexOf(name) !== index);
    assert.deepEqual(twice, [], title);
  }
  for (const run of runs) {
    const text = reachedText(run);
    const constants = new Set(constantsIn(text));
    const locals = matches(
      text.replaceAll(/=(?:\(.*\)|\S*)/g, ""),
      /\b(?:local|for(?= \w+ in)) ([\w ]+)/g,
    );
    assert.deepEqual(locals.filter((name) => constants.has(name)), [], run.title);
  }
});

Deno.test("a list of steps has only commands that list_steps replaces, and names functions that are loaded", () => {
  for (const run of runs) {
    const functions = functionsOf(run.texts);
    const lines = functions.get(`${run.phase}_steps`)?.trim().split("\n").slice(1, -1);
    assert.ok(lines, run.title);
    for (const line of lines) {
      assert.match(
        line,
        /^ +(?:(?:step|hook|wait_step|check|report|trap|steps_before|if|for|addon=\S+ (?:step|hook)) |else$|fi$|done$)/,
        run.title,
      );
      const called = /^ {2}(?:step|hook|wait_step|check) +\S+ +\d+ +(.*)/.exec(line)?.[1];
      if (called === undefined || ["load_balancer", "start_mirror"].includes(run.phase)) continue;
      for (const name of called.split(/ +/)) {
        assert.ok(functions.has(name), `${run.title}: ${name}`);
      }
    }
  }
});

/** Functions and values that the library uses only if the definition has the feature. */
const optional = new Set([
  ...["package_files", "package_secrets", "containerd_secrets", "ca_files", "cloud_files"],
  ...[
    "cloud_manager",
    "virtual_address",
    "download_helm",
    "helm_version",
    "helm_releases",
    "helm_curl",
    "helm_sha256",
  ],
  ...["kubelet_files", "network_namespace", "cas_are_trusted", "trust_cas", "load_balancer_runs"],
  ...["start_mount", "start_load_balancer", "configure_load_balancer"],
  ...["mirror_files", "mirror_secrets", "mirror_lists", "mirror_is_usable", "use_mirrors"],
  ...["install_from_pack", "write_mirror_lists", "pack_apt_options", "machines_may_join"],
  ...["mirror_server_runs", "start_mirror_server"],
  ...["host_settings_files", "host_settings_secrets", "try_hook"],
  ...["expired_key_options", "ignore_key_dates", "rollback_apt_options"],
  ...["known_masters_are_reported", "report_known_masters"],
  ...["without_haproxy_service", "start_early_downloads", "download_network_early"],
  ...["join_files", "removed_kubelet_flags"],
  // A wait calls it only if it names an add-on.
  "addon_exits",
]);

Deno.test("boot scripts, and the other scripts on masters, have all functions and values that they use", () => {
  const loadable = runs.flatMap(({ texts }) => texts);
  const anywhere = functionsOf([...new Set(loadable)]);
  const missing = new Set<string>();
  for (const run of runs.filter(({ isMaster, phase }) => isMaster || phase === "node")) {
    const text = reachedText(run);
    const functions = functionsOf(run.texts);
    const calls = (text.match(/(?<![\w$/.{-])[a-z]+_\w+(?![\w/=-])/g) ?? [])
      .filter((name) => anywhere.has(name) && !functions.has(name));
    const set = new Set([
      ...matches(text, /\b(\w+)\+?=/g),
      ...matches(text, /\{\{range ([^:}]+) :=/g), // variables of a template for kubectl
      ...matches(text, /\$(\w+) :=/g),
      ...matches(text, /\b(?:local|for|read|mapfile|declare -g?A|printf -v) ([\w -]+)/g),
    ]);
    const unset = matches(text, /\$\{?[#!]?([a-z_]\w+)\b(?!:?[-+S])/g).filter((name) =>
      !set.has(name)
    );
    for (const name of [...calls, ...unset]) if (!optional.has(name)) missing.add(name);
  }
  assert.deepEqual([...missing], []);
});

// In `< <(…)` or behind `|| true`, a command that does not exist looks like one that has found nothing.
Deno.test("each command in the library that looks like a function is one", () => {
  const defined = new Set(
    [...new Set(runs.flatMap(({ texts }) => texts)), ...code.values()]
      .flatMap((text) => text.match(/\b\w+(?=\(\) [{(])/g) ?? []),
  );
  const command =
    /(?<=(?:^|[<$]\(|[;|&]|\b(?:if|then|else|do|until|while|in_new_shell|may_fail) (?:! )?) *)[a-z]+_\w+(?=[ ;)]|$)/gm;
  const noCommands = /<<END\n[^]*?^END$|\bawk [^'\n]*'[^']*'|\(\(.*?\)\)|\\\n/gm;
  const unknown = [...code].flatMap(([libraryFile, text]) =>
    (text.replaceAll(noCommands, "").match(command) ?? []).filter((name) => !defined.has(name))
      .map((name) => `${libraryFile}: ${name}`)
  );
  assert.deepEqual(unknown, []);
});
