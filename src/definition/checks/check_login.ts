import { type DefinitionDraft, draftNodes } from "../definition_draft.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { quote } from "../../text.ts";

/** Checks that host keys are complete and have the given type, which the key itself repeats (RFC 4253, 6.6). */
export function checkLogin(draft: DefinitionDraft): FindingAt[] {
  return draftNodes(draft).flatMap(({ path, node }) => {
    const [type = "", base64 = ""] = node.sshHostKey?.split(" ") ?? [];
    if (node.sshHostKey === undefined || encodedKeyType(base64) === type) return [];
    const message = `sshHostKey ${quote(node.sshHostKey)} is not a complete ${type} key`;
    const hint =
      "copy the whole line, for example from /etc/ssh/ssh_host_ed25519_key.pub on the node";
    return [errorAt([...path, "sshHostKey"], "ssh-host-key", message, hint)];
  });
}

/** Reads the type at the start of an encoded public key; undefined if it is not a key. */
function encodedKeyType(base64: string): string | undefined {
  let blob: string;
  try {
    blob = atob(base64);
  } catch (_notBase64) {
    return undefined;
  }
  const length = [0, 1, 2, 3].reduce((sum, index) => sum * 256 + blob.charCodeAt(index), 0);
  // After the type there must be a key.
  return blob.length > 4 + length ? blob.slice(4, 4 + length) : undefined;
}
