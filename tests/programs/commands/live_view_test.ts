// needs: node namespaces, sshd, ssh, script
import assert from "node:assert/strict";
import { EmulatedTerminal } from "../../support/fakes/emulated_terminal.ts";
import type { WindowSize } from "../../../src/cli/output/terminal.ts";
import { InstallSite } from "../../support/ssh/install_site.ts";
import { sshTest } from "../../support/ssh/sshd.ts";
import type { TerminalProcess } from "../../support/terminal_process.ts";

/** Runs `hakube install` at a terminal that can redraw, and checks its live view. */

const ctrlC = "\x03";
const hideCursor = "\x1b[?25l";
const showCursor = "\x1b[?25h";

/** Starts an installation in which w1 waits in its second step. */
async function startInstall(site: InstallSite, window: WindowSize): Promise<TerminalProcess> {
  await site.node("w1").shell("mkfifo /run/go");
  await Deno.writeTextFile(
    `${site.node("w1").directory}/run/behavior`,
    "printf 'waiting\\t\\033[2J日本語 for a word that is too long for any line of a small window\\n'; " +
      "read -r _ <>/run/go\n",
  );
  return site.atTerminal(["install", "--yes", "--accept-new-host-keys", "cluster.json"], {
    window,
  });
}

/** The final content of a window of this size. */
async function screenLines({ raw }: TerminalProcess, window: WindowSize): Promise<string[]> {
  const terminal = new EmulatedTerminal(window);
  terminal.write(raw);
  return await terminal.lines();
}

function assertCursorShown({ raw }: TerminalProcess): void {
  assert.ok(raw.includes(hideCursor));
  assert.ok(
    raw.lastIndexOf(showCursor) > raw.lastIndexOf(hideCursor),
    "the cursor is hidden at the end",
  );
}

sshTest(
  "install shows one line per node, and replaces them with a summary at the end",
  async () => {
    await using site = await InstallSite.make({ masters: 1, workers: 2 });
    const window = { columns: 80, rows: 40 };
    await using hakube = await startInstall(site, window);
    // On a busy machine, the other nodes can finish before w1 has printed its line.
    await hakube.until("waiting 日本語");
    await hakube.until("• 1 running   ✓ 2 ok");
    const [m0 = "", w0 = "", w1 = "", gap, total = ""] = (await screenLines(hakube, window)).slice(
      -5,
    );
    assert.match(m0, /^✓ m0 {2}\[2\/2\] second +0:\d\d {2}2 steps changed$/);
    assert.match(w0, /^✓ w0 {2}\[2\/2\] second +0:\d\d {2}2 steps changed$/);
    assert.match(
      w1,
      /^• w1 {2}\[2\/2\] second +0:\d\d {2}waiting 日本語 for a word that is too long for any l…$/,
    );
    assert.equal(gap, "");
    assert.match(total, /^0:\d\d {3}• 1 running {3}✓ 2 ok$/);
    await site.resume("w1");
    const { code } = await hakube.end();
    const screen = await screenLines(hakube, window);
    assert.equal(code, 0, screen.join("\n"));
    assert.ok(screen.includes("3 of 3 nodes ok, 6 steps changed"), screen.join("\n"));
    assert.deepEqual(screen.filter((line) => /^[•✓·]|running/.test(line)), []);
    assertCursorShown(hakube);
  },
);

sshTest(
  "the live view fits into a window of 20 columns and 5 rows, and adapts to a new size",
  async () => {
    await using site = await InstallSite.make({ masters: 1, workers: 9 });
    const small = { columns: 20, rows: 5 };
    await using hakube = await startInstall(site, small);
    await hakube.until(" •1 ✓9");
    // The cursor is in the last of the five rows.
    const live = (await screenLines(hakube, small)).slice(-4).join("\n");
    assert.match(live, /^1 in second\n• w1 {2}second {2}0:\d\d…\n\n0:\d\d •1 ✓9$/);
    await hakube.resize({ columns: 120, rows: 30 });
    await hakube.until("• 1 running   ✓ 9 ok");
    await hakube.resize(small);
    await hakube.until(" •1 ✓9");
    await site.resume("w1");
    const { code, output } = await hakube.end();
    assert.match(output, /\n10 of 10 nodes ok, 20 steps changed\n/);
    assert.equal(code, 0);
    assertCursorShown(hakube);
  },
);

sshTest(
  "Ctrl-C replaces the live view with a question, and the cursor is visible again at the end",
  async () => {
    await using site = await InstallSite.make({ masters: 1, workers: 2 });
    const window = { columns: 80, rows: 40 };
    await using hakube = await startInstall(site, window);
    await hakube.until("• 1 running   ✓ 2 ok");
    await hakube.type(ctrlC);
    await hakube.until("stop each node after its current step");
    await hakube.type("\r");
    await hakube.until("• 1 running   ✓ 2 ok");
    await hakube.type(ctrlC);
    await hakube.until("stop each node after its current step");
    await hakube.type(ctrlC);
    const { code, output } = await hakube.end();
    assert.equal(code, 8, output);
    assert.match(output, /\n1 node is still running\. /);
    assertCursorShown(hakube);
    await site.resume("w1");
  },
);

sshTest("install detaches after SIGTERM, and shows the cursor again", async () => {
  await using site = await InstallSite.make({ masters: 1, workers: 2 });
  await using hakube = await startInstall(site, { columns: 80, rows: 40 });
  await hakube.until("• 1 running   ✓ 2 ok");
  await hakube.signal("SIGTERM");
  const { code, output } = await hakube.end();
  assert.equal(code, 8, output);
  assert.match(output, /interrupted: running scripts continue, [^]*\n1 node is still running\. /);
  assertCursorShown(hakube);
  await site.resume("w1");
});
