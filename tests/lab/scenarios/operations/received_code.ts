import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { expectSuccess } from "../../cluster/administrator.ts";
import { onMachine } from "../../cluster/lab.ts";
import {
  isBundledData,
  untar,
  withoutScripts,
} from "../../../support/in_process/received_files.ts";
import { outputOf } from "../../../support/run_program.ts";

const directory = "/var/lib/received";

/** hakube becomes root only through sudo, and a login finds this one first. It keeps the arguments and the input. */
const recorder = `mkdir -p --mode=1777 ${directory}
cat >/usr/local/bin/sudo <<'END'
#!/bin/bash
file=${directory}/$$.$EPOCHREALTIME
echo "$*" >"$file"
exec /usr/bin/sudo "$@" < <(exec tee --append "$file" 2>/dev/null)
END
chmod +x /usr/local/bin/sudo`;

/** Records on the machines what they are given to run as root, and looks for it in the assets. */
export class ReceivedCode {
  /** Of all renders so far. */
  readonly #scripts = new Set<string>();
  /** How many programs and files were found in the assets. */
  count = 0;

  constructor(readonly assets: string, readonly names: readonly string[]) {}

  /** Call it again after a machine was wiped. */
  async record(): Promise<void> {
    for (const name of this.names) await expectSuccess(onMachine(name, "sh", "-ec", recorder));
  }

  /** Checks what the machines have got since the last call. */
  async assertInAssets(): Promise<void> {
    const paths = await outputOf(["find", `${this.assets}/scripts`, "-type", "f"]);
    for (const path of paths.trim().split("\n")) this.#scripts.add(await Deno.readTextFile(path));
    const before = this.count;
    for (const name of this.names) {
      const take = `cd ${directory} && tar --create . | base64 && find . -type f -delete`;
      const archive = Buffer.from(await expectSuccess(onMachine(name, "sh", "-c", take)), "base64");
      for (const session of (await untar(archive)).values()) {
        const code = await codeIn(session);
        assert.deepEqual(withoutScripts(code, [...this.#scripts]), [], name);
        this.count += code.length;
      }
    }
    assert.ok(this.count > before, "nothing was recorded");
  }
}

/** The program of a session, and the files in the bundle of its run. Everything else is a request to this program. */
async function codeIn(session: Buffer): Promise<string[]> {
  const text = session.toString("latin1");
  const [command = "", length] =
    /^-n \/bin\/bash -c (?:case [^\n]* esac; )?eval "\$\(head -c (\d+)\)" hakube-[a-z-]+\n/.exec(
      text,
    ) ?? [];
  assert.ok(length, `another command ran as root: ${text.slice(0, 200)}`);
  const end = command.length + Number(length);
  const program = session.subarray(command.length, end).toString().replace(/^set -- .*\n/, "");
  const [request = "", size] = /^start \S+ \S+ (\d+) .*\n/.exec(text.slice(end)) ?? [];
  if (size === undefined) return [program];
  const start = end + request.length;
  const bundle = await untar(session.subarray(start, start + Number(size)));
  const files = [...bundle].filter(([path]) => !isBundledData(path));
  return [program, ...files.map(([, bytes]) => bytes.toString())];
}
