/** The picture of the session. `deno task generate session` writes it. */
export const sessionPicture = "docs/images/session.svg";

/** One command of the session in the README. */
export interface Scene {
  readonly command: string;
  /** When the cursor's line contains a text, these keys are pressed. */
  readonly keys?: Readonly<Record<string, string>>;
  /** Selects the lines of the output that the picture shows. Default: none. */
  readonly shown?: RegExp;
}

/**
 * Returns the commands from an empty directory to a cluster. Few lines are shown, because the picture shares the
 * README's first screen with its text.
 * @param network the first three numbers of the machines' addresses
 */
export function sessionScenes(network: string): Scene[] {
  return [
    {
      command:
        `hakube init cluster.yaml --yes --masters ${network}.10-12 --workers ${network}.20-21`,
    },
    { command: "hakube render" },
    {
      command: "hakube install",
      keys: { "Trust them": "y\r", "Run these scripts": "y\r" },
      shown: /^New cluster|\): assets\/scripts|Run these scripts|nodes ok/,
    },
    { command: "hakube kubeconfig --merge" },
    { command: "kubectl get nodes", shown: /./ },
  ];
}
