import type { KubeconfigDocument } from "../../../src/assets/kubeconfig.ts";
import { mergeIntoFile } from "../../../src/kubeconfig/kubeconfig_files.ts";
import { MemoryFiles } from "../fakes/memory_files.ts";

/** What hakube adds for the cluster "lab". */
export const addedKubeconfig = {
  apiVersion: "v1",
  kind: "Config",
  clusters: [{
    name: "lab",
    cluster: { server: "https://10.0.0.9:6443", "certificate-authority-data": "Y2E=" },
  }],
  users: [{
    name: "admin@lab",
    user: { "client-certificate-data": "Y3J0", "client-key-data": "a2V5" },
  }],
  contexts: [{ name: "admin@lab", context: { cluster: "lab", user: "admin@lab" } }],
  "current-context": "admin@lab",
} as const satisfies KubeconfigDocument;

/** A file that a person has written, with words that mean something else in YAML 1.2. */
export const writtenKubeconfig = `# my clusters
apiVersion: v1
kind: Config
current-context: work # for now
clusters:
  - name: work
    cluster: &work
      server: https://work.example.com
      insecure-skip-tls-verify: yes
  - name: 2024-01-01
    cluster: { <<: *work, disable-compression: On }
users:
  - name: me
    user:
      token: "0123"
      exec:
        apiVersion: client.authentication.k8s.io/v1beta1
        command: login
        args: [--for, 1:30, 'no']
        installHint: |
          Ask the help desk.

contexts:
  - { name: work, context: { cluster: work, user: me } }
`;

/** Merges {@link addedKubeconfig} into a file with this content. @returns its new content */
export async function mergedBytes(content: Uint8Array | string): Promise<Uint8Array> {
  const files = new MemoryFiles();
  const bytes = typeof content === "string" ? new TextEncoder().encode(content) : content;
  files.files.set("/config", { bytes, mode: 0o600 });
  await mergeIntoFile(["/config"], addedKubeconfig, false, files);
  return await files.read("/config") ?? new Uint8Array();
}

/** {@link mergedBytes} as text. */
export async function mergedText(content: string): Promise<string> {
  return new TextDecoder().decode(await mergedBytes(content));
}
