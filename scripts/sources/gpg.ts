/** An OpenPGP key. */
export interface SigningKey {
  readonly fingerprint: string;
  /** When it can no longer sign, in milliseconds since 1970; Infinity if never. */
  readonly expires: number;
  readonly isRevoked: boolean;
}

/** Lists the keys in a file. */
export async function readKeys(file: Uint8Array): Promise<SigningKey[]> {
  const { stdout } = await gpg({ file }, [["--with-colons", "--show-keys", "file"]]);
  // The fields are described in doc/DETAILS of GnuPG.
  return stdout.split(/^(?=pub:)/m).filter((key) => key.startsWith("pub:")).map((key) => {
    const records = key.split("\n").map((line) => line.split(":"));
    const [primary = []] = records;
    const end = (record: readonly string[]): number => Number(record[6]) * 1000 || Infinity;
    const signers = records.filter((record) =>
      /^(pub|sub)$/.test(record[0] ?? "") && record[1] !== "r" && record[11]?.includes("s")
    );
    return {
      fingerprint: records.find(([type]) => type === "fpr")?.[9] ?? "",
      expires: Math.min(end(primary), Math.max(0, ...signers.map(end))),
      isRevoked: primary[1] === "r",
    };
  });
}

/**
 * Checks a signature, also if the key has expired.
 * @param signature undefined if the signature is part of the file
 * @returns the signed text; undefined if this key did not sign it
 */
export async function signedText(
  key: Uint8Array,
  file: Uint8Array,
  signature?: Uint8Array,
): Promise<string | undefined> {
  const verify = signature === undefined ? ["--decrypt"] : ["--verify", "signature"];
  const { stdout, stderr } = await gpg({ key, file, signature: signature ?? new Uint8Array() }, [
    ["--import", "key"],
    ["--status-fd=2", ...verify, "file"],
  ]);
  if (!/^\[GNUPG:\] VALIDSIG /m.test(stderr)) return undefined;
  return signature === undefined ? stdout : new TextDecoder().decode(file);
}

/** Runs gpg in a new directory with these files. @returns the output of the last command */
async function gpg(
  files: Readonly<Record<string, Uint8Array>>,
  commands: readonly (readonly string[])[],
): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const cwd = await Deno.makeTempDir({ prefix: "hakube-sources-" });
  try {
    for (const [name, bytes] of Object.entries(files)) {
      await Deno.writeFile(`${cwd}/${name}`, bytes);
    }
    let output: Deno.CommandOutput | undefined;
    for (const command of commands) {
      const args = ["--homedir", cwd, "--batch", "--no-autostart", ...command];
      output = await new Deno.Command("gpg", { args, cwd, stdin: "null" }).output();
    }
    const decoder = new TextDecoder();
    return { stdout: decoder.decode(output?.stdout), stderr: decoder.decode(output?.stderr) };
  } finally {
    await Deno.remove(cwd, { recursive: true });
  }
}
