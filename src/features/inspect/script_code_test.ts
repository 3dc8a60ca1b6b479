import assert from "node:assert/strict";
import { ownLines, ScriptCode, scriptSteps } from "./script_code.ts";

const script = `#!/bin/bash
node_steps() {
  hook preinstall     900 preinstall_hook
  step host           900 host_is_prepared          prepare_host
  wait_step quorum    590 wait_for_quorum
  report report_etcd_cluster
}

# a comment
host_is_prepared() { true; }

prepare_host() {
  cat >/etc/x <<'END_OF_FILE'
vrrp {
}
END_OF_FILE
  cat <<END
}
END
  # unused
  helper
}

preinstall_hook() {
  : # nothing
}

wait_for_quorum() { true; } # for ever
library_parts=(steps/a.sh services/b.sh)
main "$@"
`;

Deno.test("scriptSteps() returns the steps with their functions", () => {
  const steps = scriptSteps(script, "node");
  assert.deepEqual(
    steps.map(({ name, kind, deadlineSeconds }) => [name, kind, deadlineSeconds]),
    [["preinstall", "hook", 900], ["host", "step", 900], ["quorum", "await", 590]],
  );
  assert.deepEqual(steps[1]?.functions, ["host_is_prepared", "prepare_host"]);
});

Deno.test("scriptSteps() returns an empty list for a missing phase", () => {
  assert.deepEqual(scriptSteps(script, "cluster"), []);
});

Deno.test("ScriptCode finds everything that a step calls or installs, and nothing else", () => {
  const helpers = ["helper() { deeper; }\n", "deeper() { service_script b.sh x; }\n"];
  const shared = new Map([
    ["lib/steps/a.sh", `${helpers.join("")}unused() { :; }\n`],
    ["lib/services/b.sh", "sleep 1\n"],
  ]);
  const [own, ...others] = new ScriptCode("m0.sh", script, shared)
    .of({ functions: ["host_is_prepared", "prepare_host"] });
  // A closing brace in a here-document does not end the function.
  assert.match(own?.text ?? "", /^# a comment\nhost_is_prepared[^]*\n {2}helper\n\}\n$/);
  assert.deepEqual(others, [
    { file: "lib/steps/a.sh", text: helpers.join("\n") },
    { file: "lib/services/b.sh", text: "sleep 1\n" },
  ]);
});

Deno.test("ownLines() numbers the lines that another script does not have", () => {
  assert.deepEqual(ownLines("a\nb\nc", new Set(["a", "c"])), [[2, "b"]]);
});
