/** The public keys in the README of age. They are valid, but whoever pastes one does not have its private key. */
export const exampleRecipients: readonly string[] = [
  "age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p",
  "age1lggyhqrw2nlhcxprm67z43rta597azn8gknawjehu9d9dl0jq3yqqvfafg",
];

/** Whether a key is one of {@link exampleRecipients}. */
export function isExampleRecipient(recipient: string | undefined): boolean {
  return exampleRecipients.includes(recipient?.toLowerCase() ?? "");
}

/** The end of a sentence about such a key. */
export const exampleRecipientProblem =
  "is an example from the documentation of age, so you cannot decrypt what is encrypted for it";

export const ownRecipientHint = "use your own public key; to print it: age-keygen -y FILE";
