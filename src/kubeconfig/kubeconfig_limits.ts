/** Limits for each file. A cluster with its user and context has about 6 KiB, and 120 tokens: words, signs and spaces. */
export const kubeconfigLimits = { mebibytes: 8, tokens: 300_000 } as const;
