import {
  algorithmError,
  hungUpError,
  notForwardedError,
  notSshServerError,
  timeoutError,
  unreachableError,
} from "../../../src/adapters/ssh2/tcp.ts";
import { ConnectionError, unreachableMastersError } from "../../../src/errors.ts";
import {
  certificateOnlyError,
  changedHostKeyError,
  refusedHostKeysError,
  unknownHostKeysError,
} from "../../../src/ssh/host_keys.ts";
import { noLoginKeyError } from "../../../src/ssh/login_keys.ts";
import { loadConfigFiles } from "../../../src/ssh/ssh_config_files.ts";
import { loginRoute } from "../../support/samples/login_route.ts";
import { MemoryFiles } from "../../support/fakes/memory_files.ts";
import { byCall, type Provocation } from "../../support/in_process/provocation.ts";

const target = { nodeName: "worker0", host: "10.0.0.1", port: 22, user: "ubuntu" };
const behind = { ...target, via: "bastion.example.com" };
const host = { ...loginRoute(), via: undefined };
const key = { type: "ssh-ed25519", base64: "AAAA", fingerprint: "SHA256:presented" };
const known = {
  key: { ...key, fingerprint: "SHA256:known", line: 3, revoked: false },
  where: "assets/known_hosts:3",
  hint: "if you replaced the machine, run: hakube known-hosts forget DEFINITION worker0",
};

/** An error in the format of the operating system. */
function systemError(code: string): Error {
  return Object.assign(new Error(`connect ${code} 10.0.0.1:22`), { code });
}

/** A node that cannot be reached. */
function failed(nodeName: string, code: string): [node: string, error: ConnectionError] {
  return [nodeName, unreachableError({ ...target, nodeName }, systemError(code))];
}

const codes = ["ECONNREFUSED", "ECONNRESET", "EHOSTUNREACH", "ENETUNREACH"]
  .concat("ENOTFOUND", "EAI_AGAIN", "ETIMEDOUT", "EOTHER");

const configs: Readonly<Record<string, string>> = {
  "that is not a text file": "\u007fELF\u0000\u0001",
  "with a missing quote": 'Host "a\n  Port 22\n',
  "with a keyword without a value": "Host a\n  Port\n",
  "that includes itself": "Include config\n",
  "with a variable in Include": "Include ${SITE}/config\n",
};

function configWith(text: string, mode = 0o600): () => Promise<unknown> {
  return async () => {
    const files = new MemoryFiles();
    await files.makeDirectory("/home/me/.ssh", 0o700);
    await files.writeAtomically("/home/me/.ssh/config", new TextEncoder().encode(text), mode);
    return await loadConfigFiles(files, "/home/me");
  };
}

/** Connections and logins that fail. */
export const connectionErrors: readonly Provocation[] = [
  ...codes.map((code) =>
    byCall(
      `the operating system reports ${code}`,
      () => unreachableError(target, systemError(code)),
    )
  ),
  byCall("sshd closes the connection", () => hungUpError(target, undefined)),
  byCall(
    "another server answers on the SSH port",
    () => notSshServerError(target, "HTTP/1.1 400 Bad Request\r\n"),
  ),
  byCall(
    "sshd only accepts algorithms that hakube lacks",
    () => algorithmError(target, new Error("Handshake failed: no matching key exchange algorithm")),
  ),
  byCall("a node does not answer", () => timeoutError(target, 30, "the connection")),
  byCall(
    "a node behind a jump host does not answer",
    () => timeoutError(behind, 30, "the SSH handshake"),
  ),
  byCall(
    "a jump host does not allow forwarding",
    () =>
      notForwardedError(
        behind,
        Object.assign(new Error("(SSH) Channel open failure: no"), { reason: 1 }),
      ),
  ),
  byCall(
    "a jump host cannot reach the node",
    () =>
      notForwardedError(
        behind,
        Object.assign(new Error("(SSH) Channel open failure: no"), { reason: 2 }),
      ),
  ),
  byCall("a changed host key", () => changedHostKeyError(host, key, [known])),
  byCall("an unknown host key", () => unknownHostKeysError([{ host, key }])),
  byCall(
    "several unknown host keys",
    () => unknownHostKeysError([{ host, key }, { host: { ...host, nodeName: "worker1" }, key }]),
  ),
  byCall("host keys that the user does not trust", () => refusedHostKeysError([{ host, key }])),
  byCall(
    "a host with only a host certificate in known_hosts",
    () => certificateOnlyError(host, "~/.ssh/known_hosts:1"),
  ),
  byCall("no SSH key", () => noLoginKeyError(loginRoute(), [])),
  byCall("only an unusable SSH key", () => {
    const path = "~/.ssh/id_ed25519";
    const error = new ConnectionError("login-key", `the SSH key ${path} is a public key`);
    return noLoginKeyError(loginRoute(), [{ path, error }]);
  }),
  byCall(
    "unreachable masters",
    () =>
      unreachableMastersError(
        new ConnectionError("unreachable", "not shown", ["a hint"]),
        [
          failed("master0", "ECONNREFUSED"),
          failed("master1", "EHOSTUNREACH"),
        ],
      ),
  ),
  byCall(
    "masters that are unreachable for the same reason",
    () =>
      unreachableMastersError(
        new ConnectionError("unreachable", "not shown"),
        ["master0", "master1", "master2"].map((name) => failed(name, "ECONNREFUSED")),
      ),
  ),
  ...Object.entries(configs).map(([title, text]) =>
    byCall(`~/.ssh/config ${title}`, configWith(text))
  ),
  byCall("~/.ssh/config that other users can change", configWith("Host a\n", 0o622)),
];
