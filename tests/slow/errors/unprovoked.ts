/**
 * Errors that the catalogue does not contain, or that cannot be identified in it. For each source file: how many places
 * create such errors, and what they need, with the test that triggers them. If you add an error, trigger it in
 * `provoke_*.ts`, or explain here why that is not possible.
 */
export const unprovoked: Readonly<Record<string, readonly [places: number, reason: string]>> = {
  "src/adapters/file_errors.ts": [
    1,
    "errors of the operating system: src/adapters/deno_files_test.ts",
  ],
  "src/adapters/openssh/client_arguments.ts": [1, "the message is one of several texts"],
  "src/adapters/openssh/openssh.ts": [
    2,
    "messages of ssh: src/adapters/openssh/openssh_test.ts; the installed ssh: tests/programs/ssh/openssh_connect_test.ts",
  ],
  "src/adapters/openssh/ssh_program.ts": [1, "a machine without ssh"],
  "src/adapters/ssh2/channel.ts": [1, "a real sshd: tests/programs/quick/sshd_command_test.ts"],
  "src/adapters/ssh2/connection.ts": [1, "a real sshd: tests/programs/ssh/sshd_connect_test.ts"],
  "src/adapters/ssh2/key_file.ts": [
    3,
    "files with modes and passphrases: src/adapters/ssh2/key_file_test.ts",
  ],
  "src/adapters/ssh2/authentication.ts": [
    1,
    "a real sshd: tests/programs/quick/sshd_login_test.ts",
  ],
  "src/adapters/ssh2/login_key.ts": [1, "a key of another adapter, which cannot happen"],
  "src/adapters/terminal_prompter.ts": [
    1,
    "Ctrl-C at a terminal: tests/programs/computer/terminal_prompter_test.ts",
  ],
  "src/assets/archive/tar_archive.ts": [1, "the message has several parts; see archives.txt"],
  "src/cli/commands/addons/addon_renderer.ts": [
    1,
    "a machine with an architecture for which Helm has no checksum",
  ],
  "src/cli/commands/addons/edited_definition.ts": [
    1,
    "an edit during a download: tests/cli/addon_lookup_test.ts",
  ],
  "src/cli/commands/addons/addon_servers.ts": [1, "the message has several parts; see addons.txt"],
  "src/cli/commands/addons/new_entry.ts": [1, "the message has several parts; see addons.txt"],
  "src/download/charts.ts": [1, "the message has several parts; see addons.txt"],
  "src/cluster/addons/render_session.ts": [
    1,
    "real Helm: tests/programs/kubernetes/addon_downloads_test.ts",
  ],
  "src/assets/assets_tree.ts": [
    2,
    "files that disappear during the export, or are devices: src/assets/archive/import_assets_test.ts",
  ],
  "src/assets/check_assets.ts": [1, "the message has several parts; see assets.txt"],
  "src/assets/certificates.ts": [1, "a CA that was created ten years ago"],
  "src/assets/import_cluster.ts": [
    1,
    "the message has several parts: src/assets/import_cluster_test.ts",
  ],
  "src/cluster/rules/rules.ts": [2, "the message is one of several texts; see operations.txt"],
  "src/operations/reset/reset.ts": [
    1,
    "a node at another address: tests/slow/states/damaged_states_test.ts",
  ],
  "src/operations/apply/assert_in_effect.ts": [
    1,
    "a whole change: tests/slow/states/in_effect_test.ts",
  ],
  "src/operations/settings/check_policies.ts": [
    1,
    "running kubelets: tests/cli/apply_policies_test.ts",
  ],
  "src/operations/settings/check_settings.ts": [
    1,
    "a cluster with an etcd member that is not in the definition",
  ],
  "src/cli/commands/etcd/run_etcd_verify.ts": [
    3,
    "masters that answer: tests/programs/etcd/etcd_verify_test.ts",
  ],
  "src/cli/commands/images/images_command.ts": [
    1,
    "only in JSON output: tests/cli/images_test.ts",
  ],
  "src/cli/commands/init/answer_questions.ts": [1, "passes on other errors; see init.txt"],
  "src/cli/commands/init/put_key.ts": [
    2,
    "nodes that accept a password: tests/programs/commands/init_test.ts",
  ],
  "src/pack/upload/upload_pack.ts": [1, "Ctrl-C during an upload"],
  "src/pack/write_pack.ts": [1, "Ctrl-C during a download"],
  "src/operations/upgrade/check_packages.ts": [
    1,
    "nodes that answer: tests/lab/scenarios/operations/source_scenarios.ts",
  ],
  "src/snapshots/list_bucket.ts": [1, "an S3 server: tests/programs/etcd/s3_faults_test.ts"],
  "src/cli/session/load_cluster.ts": [1, "passes on errors of src/adapters/file_errors.ts"],
  "src/operations/addons/addons.ts": [1, "a master that answers: tests/cli/addons_test.ts"],
  "src/cluster/preconditions.ts": [
    1,
    "passes on other errors: tests/cli/unreachable_nodes_test.ts",
  ],
  "src/cluster/coordinator.ts": [
    1,
    "masters that answer: tests/lab/scenarios/operations/drill_scenarios.ts",
  ],
  "src/operations/carry_out.ts": [
    2,
    "Ctrl-C between two stages; a render during a change: tests/cli/apply_test.ts",
  ],
  "src/cli/program.ts": [1, "for --json, if a command is missing; see usage.txt"],
  "src/cli/output/command_hints.ts": [1, "passes on errors of commander; see usage.txt"],
  "src/snapshots/fetch_snapshot.ts": [
    1,
    "masters that answer: tests/lab/scenarios/operations/snapshot_scenarios.ts",
  ],
  "src/operations/etcd/recover.ts": [
    2,
    "masters that answer: tests/lab/scenarios/operations/snapshot_scenarios.ts",
  ],
  "src/operations/etcd/restore.ts": [
    2,
    "an error of src/operations/install/plan_bootstrap.ts comes first; expired certificates: tests/cli/etcd_restore_test.ts",
  ],
  "src/cli/commands/init/run_init.ts": [
    1,
    "nodes that reject the login: tests/programs/commands/init_test.ts",
  ],
  "src/operations/install/install.ts": [
    1,
    "nodes that accept the login: tests/programs/commands/interactive_install_test.ts",
  ],
  "src/cli/commands/logs/run_logs.ts": [
    1,
    "a node that accepts the login: tests/programs/commands/logs_test.ts",
  ],
  "src/cli/commands/logs/run_timeline.ts": [1, "nodes that accept the login, but have no runs"],
  "src/runs/cancel_runs.ts": [1, "a launcher that exits while it follows a run"],
  "src/cli/session/print_plan.ts": [
    1,
    "nodes that accept the login: tests/programs/commands/preflight_sshd_test.ts",
  ],
  "src/cli/session/encrypted_file.ts": [1, "the message has several parts; see team.txt"],
  "src/cli/session/secret_file.ts": [1, "the message has several parts; see usage.txt"],
  "src/snapshots/take_snapshot.ts": [
    4,
    "masters that answer: tests/lab/scenarios/operations/snapshot_scenarios.ts",
  ],
  "src/cli/output/terminal.ts": [1, "a closed pipe: tests/cli/program_process_test.ts"],
  "src/errors.ts": [1, "passes on other errors; see connection.txt"],
  "src/runs/request_session.ts": [
    1,
    "a program that exits early: tests/programs/node/state_program_test.ts",
  ],
  "src/operations/install/plan_bootstrap.ts": [
    1,
    "existing masters: src/operations/install/plan_bootstrap_test.ts",
  ],
  "src/ssh/connector.ts": [2, "passes on other errors; see connection.txt"],
  "src/ssh/expand_value.ts": [1, "the message has several parts; see machines.txt"],
  "src/ssh/host_key_approval.ts": [1, "a real sshd: tests/programs/quick/sshd_host_key_test.ts"],
  "src/ssh/host_keys.ts": [2, "src/ssh/host_keys_test.ts"],
  "src/ssh/resolve_login.ts": [2, "tests/programs/ssh/ssh_config_refusals_test.ts"],
  "src/ssh/route_settings.ts": [1, "the message has several parts; see machines.txt"],
  "src/ssh/ssh_config.ts": [2, "tests/programs/ssh/ssh_config_refusals_test.ts"],
  "src/ssh/ssh_config_files.ts": [1, "passes on errors of a parser; see connection.txt"],
  "src/preflight/firewall.ts": [
    1,
    "a firewall that refuses a rule: tests/slow/nightly/firewall_test.ts",
  ],
  "src/preflight/preflight.ts": [1, "a node that does not answer for minutes"],
  "src/runs/follow_run.ts": [1, "100 MB from a node: src/runs/follow_run_test.ts"],
  "src/runs/read_log.ts": [1, "a node that does not answer for minutes"],
  "src/runs/remote_script.ts": [1, "a node that does not answer for minutes"],
  "src/runs/resumable_run.ts": [4, "src/runs/resumable_run_test.ts"],
  "src/operations/drill/drill.ts": [
    3,
    "masters that answer: tests/lab/scenarios/operations/drill_scenarios.ts",
  ],
  "src/operations/drill/availability_probe.ts": [
    1,
    "masters that answer: tests/lab/scenarios/operations/drill_scenarios.ts",
  ],
  "src/snapshots/snapshot_session.ts": [
    2,
    "a real etcd: tests/programs/etcd/etcd_snapshot_test.ts",
  ],
  "src/cluster/timeline.ts": [1, "a node that does not answer for minutes"],
};
