import { hakubeCommand } from "../../../../scripts/hakube_command.ts";
import { inNetwork } from "../../cluster/lab.ts";
import { agePair } from "../../../support/samples/team.ts";
import { outputOf, type ProgramResult } from "../../../support/run_program.ts";
import { withYes } from "../../../support/with_yes.ts";

export interface TeamMember {
  readonly recipient: string;
  readonly definition: string;
  shell(script: string): Promise<string>;
  /** @param more words that have spaces */
  hakube(line: string, ...more: string[]): Promise<ProgramResult>;
  /** Sends a signal to the last hakube of this person. */
  kill(signal?: string): Promise<unknown>;
}

/** A person with a home directory, a clone, and an identity that is next to it. */
export async function teamMember(home: string): Promise<TeamMember> {
  const { identity, recipient } = await agePair();
  const cwd = `${home}/cluster`;
  await Deno.mkdir(cwd, { recursive: true });
  await Deno.writeTextFile(`${home}/age.key`, identity, { mode: 0o600 });
  const env = ["env", "SSH_AUTH_SOCK=", `HAKUBE_IDENTITY_FILE=${home}/age.key`];
  const notePid = ["sh", "-c", 'echo $$ >../pid; exec "$@"', "sh"];
  return {
    recipient,
    definition: `${cwd}/cluster.yaml`,
    shell: (script: string) => outputOf(["sh", "-ec", script], { cwd }),
    hakube: (line, ...more) =>
      inNetwork(
        [...notePid, ...env, ...hakubeCommand(), ...withYes([...line.split(" "), ...more])],
        {
          cwd,
          seconds: 1200,
        },
      ),
    kill: (signal = "KILL") => outputOf(["sh", "-c", `kill -${signal} "$(cat ../pid)"`], { cwd }),
  };
}

export const cloneOrigin = "git clone -q ../../origin .";
export const pushAll =
  "git add -A; git -c user.name=admin -c user.email=admin@example.org commit -qm change; git push -q";
