import assert from "node:assert/strict";
import { denoFiles } from "../../src/adapters/deno_files.ts";
import { type ProgramEnvironment, runInProcess } from "./fakes/cli_context.ts";
import { type AgePair, agePair, sealedTexts } from "./samples/team.ts";
import { outputOf } from "./run_program.ts";

/** Two people who share a cluster, with the real Git. */

export const firstPair = await agePair();
export const secondPair = await agePair();
export const stranger = await agePair();
export const recipients = [firstPair.recipient, secondPair.recipient];
export const encryptionKey = "assets/pki/kubernetes/encryption.key";
export const sshKey = (name: string): string => `assets/pki/ssh/${name}_ed25519`;
export const workers = (...numbers: number[]): object => ({
  workers: numbers.map((number) => ({ nodeName: `w${number}`, privateIP: `10.20.0.2${number}` })),
});

/** A person's clone. */
export class Clone {
  constructor(readonly directory: string) {}

  shell(script: string): Promise<string> {
    const git = 'git() { command git -c user.name=admin -c user.email=admin@example.org "$@"; }';
    return outputOf(["bash", "-eo", "pipefail", "-c", `${git}\n${script}`], {
      cwd: this.directory,
    });
  }

  async hakube(
    line: string,
    expected = 0,
    more: ProgramEnvironment & { readonly identity?: string } = {},
  ): Promise<string> {
    const { directory } = this;
    const words = [
      ...line.replaceAll("./", `${directory}/`).split(" "),
      `--identity-file=${more.identity ?? `${directory}.key`}`,
    ];
    const environment = { HOME: `${directory}-home`, HAKUBE_FILE: `${directory}/cluster.json` };
    const { code, stderr } = await runInProcess(words, { files: denoFiles, environment, ...more });
    assert.equal(code, expected, `${line}\n${stderr}`);
    return stderr.replaceAll(`${directory}/`, "");
  }

  read(path: string): Promise<string> {
    return Deno.readTextFile(`${this.directory}/${path}`);
  }

  write(path: string, text: string): Promise<void> {
    return Deno.writeTextFile(`${this.directory}/${path}`, text, { mode: 0o600 });
  }

  define(changes: object): Promise<void> {
    return this.write(
      "cluster.json",
      JSON.stringify({ masters: ["10.20.0.10"], recipients, ...changes }),
    );
  }

  /** Leaves what a rotation leaves. @returns the new key */
  async replaceKey(): Promise<string> {
    const key = `key2 ${btoa(crypto.randomUUID().replaceAll("-", ""))}\n`;
    await this.write(encryptionKey, key);
    await this.hakube("render");
    return key;
  }

  async sealed(pair: AgePair = firstPair): Promise<Map<string, string>> {
    return await sealedTexts(await this.read("assets/secrets.age"), pair);
  }
}

export const commit = "git add -A; git commit -qm change";
export const push = `${commit}; git push -q`;
export const withoutIdentity = { identity: "" };

/** Gives a test two clones. The first has rendered and pushed. */
export function teamTest(
  title: string,
  test: (first: Clone, second: Clone) => Promise<void>,
): void {
  Deno.test(title, async () => {
    const root = new Clone(await Deno.makeTempDir());
    try {
      const [first, second] = [
        new Clone(`${root.directory}/first`),
        new Clone(`${root.directory}/second`),
      ];
      await root.write("first.key", firstPair.identity);
      await root.write("second.key", secondPair.identity);
      await root.shell("git init -q --bare origin; git clone -q origin first");
      await first.define({});
      await first.hakube("render", 0, withoutIdentity);
      await first.shell(`${push}; git clone -q ../origin ../second`);
      await test(first, second);
    } finally {
      await Deno.remove(root.directory, { recursive: true });
    }
  });
}
