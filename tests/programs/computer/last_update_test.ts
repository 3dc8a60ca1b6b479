// needs: git
import assert from "node:assert/strict";
import { denoFiles } from "../../../src/adapters/deno_files.ts";
import { lastUpdate } from "../../../src/git/last_update.ts";
import { outputOf } from "../../support/run_program.ts";

Deno.test("lastUpdate() knows when a clone can have got a colleague's work", async () => {
  const top = await Deno.makeTempDir();
  const yearAfter = async (year: number, commands: string) => {
    const settings =
      `export GIT_{AUTHOR,COMMITTER}_{NAME=a,EMAIL=a@example.com,DATE=${year}-06-01T00:00:00Z}`;
    await outputOf([
      "bash",
      "-ec",
      `${settings}; cd "$1"; edit() { echo $RANDOM >>$1/$1; git -C $1 add .; git -C $1 commit -qm edit; }; ${commands}`,
      "-",
      top,
    ]);
    return (await lastUpdate(denoFiles, `${top}/mine`))?.getUTCFullYear();
  };
  try {
    assert.equal(await yearAfter(2001, "git init -q theirs; edit theirs; mkdir mine"), undefined);
    assert.equal(await yearAfter(2002, "git clone -q theirs mine"), 2002);
    assert.equal(await yearAfter(2003, "edit mine; edit theirs; git -C mine fetch -q"), 2002);
    assert.equal(await yearAfter(2004, "git -C mine revert --no-edit HEAD"), 2004);
    const pull = "git -C mine pull -q --rebase";
    assert.equal(
      await yearAfter(2005, `${pull}; ${pull}; touch -t 200606010000 mine/.git/FETCH_HEAD`),
      2006,
    );
  } finally {
    await Deno.remove(top, { recursive: true });
  }
});
