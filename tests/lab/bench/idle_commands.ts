/** The commands that only read a cluster which matches its definition, and what they print then. */
export const idleCommands = {
  status: /^\S+: healthy$/m,
  apply: /the cluster already matches the definition/,
} as const;

export type IdleCommand = keyof typeof idleCommands;
