/**
 * Returns a script without the values that mean nothing to a shell: the first comment, plain constants, names,
 * addresses, versions and keys. shellcheck finds the same problems in all scripts with the same shape.
 */
export function scriptShape(script: string): string {
  const nodeName = /\bnode_name=([\w.-]+)\s/.exec(script)?.[1];
  const unnamed = nodeName === undefined
    ? script
    : script.replace(new RegExp(`\\b${RegExp.escape(nodeName)}\\b`, "g"), "NODE");
  return unnamed
    .replace(/^(#!.*\n)(?:#(?!.*shellcheck).*\n)+/, "$1")
    .replace(/^readonly .*/gm, (line) => line.replace(/=[\w.,:/-]+(?= |$)/g, "=VALUE"))
    .replace(/\b\d+(?:\.\d+){2,3}\b/g, "NUMBERS")
    .replace(/\bssh-ed25519 [\w+/]+/g, "KEY");
}
