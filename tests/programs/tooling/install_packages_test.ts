// needs: node namespaces, apt-get, deb-systemd-helper, overlayfs, systemctl
import assert from "node:assert/strict";
import { repositoryRoot } from "../../../scripts/repository_files.ts";
import { outputOf } from "../../support/run_program.ts";

/** Runs bash commands on a copy of this computer, whose only repository has the package `greeter`. */
function onComputer(commands: string): Promise<string> {
  return outputOf([
    ...["unshare", "--mount", "--net", "--pid", "--fork", "--mount-proc"],
    ...["bash", `${repositoryRoot}tests/programs/tooling/install_packages_computer.sh`, commands],
  ], { env: { installer: `${repositoryRoot}scripts/install_packages.sh` } });
}

const nothingRuns = "installed\nmasked greeter-bus.service\nmasked greeter-early.service\n";

Deno.test("plain apt-get starts and enables the services of the test package", async () => {
  const report = await onComputer("apt-get update; apt-get install --yes greeter=1");
  assert.match(report, /^enabled .*multi-user.target.wants\/greeter.service$/m);
  assert.match(report, /^enabled .*sockets.target.wants\/greeter.socket$/m);
  assert.match(report, /^enabled \/etc\/rc2.d\/S01greeter$/m);
  assert.match(report, /^ran greeter start\nran neighbor restart$/m);
});

Deno.test("install_packages.sh starts, restarts and enables nothing", async () => {
  const commands = `sha256sum /usr/sbin/policy-rc.d >/run/sum
    "$installer" greeter=1
    sha256sum --check /run/sum
    test ! -e /etc/systemd/system-preset/00-hakube.preset`;
  assert.equal(await onComputer(commands), nothingRuns);
});

Deno.test("a later upgrade does not enable what install_packages.sh installed", async () => {
  const report = await onComputer('"$installer" greeter=1; apt-get install --yes greeter=2');
  assert.equal(report, `${nothingRuns}ran neighbor restart\n`);
});

Deno.test("the services stay off if dpkg finishes an interrupted install_packages.sh", async () => {
  const commands = 'interrupt "$installer" greeter=1; dpkg --configure --pending';
  assert.equal(await onComputer(commands), `${nothingRuns}ran neighbor restart\n`);
});

Deno.test("install_packages.sh finishes its own interrupted run", async () => {
  const commands = 'interrupt "$installer" greeter=1; "$installer" greeter=1';
  assert.equal(await onComputer(commands), nothingRuns);
});

Deno.test("install_packages.sh leaves a service that the user has as it is", async () => {
  const commands = `apt-get update; apt-get install --yes greeter=1; rm /run/actions
    "$installer" greeter-client`;
  const report = await onComputer(`${commands}; dpkg-query --show greeter | grep 2`);
  assert.match(report, /^enabled .*multi-user.target.wants\/greeter.service$/m);
  assert.match(report, /^enabled \/etc\/rc2.d\/S01greeter$/m);
  assert.doesNotMatch(report, /^(ran|masked) /m);
});
