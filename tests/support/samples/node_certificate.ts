import { Buffer } from "node:buffer";

/** Self-signed; its key is gone. */
const sample = Buffer.from(
  "MIHYMIGLAhQT9JjQVjCclkjbJmSaKRIdKNsdkTAFBgMrZXAwDzENMAsGA1UEAwwEbm9kZTAeFw0yNjEyMjYxODM3" +
    "NDRaFw0yNzAxMjUxODM3NDRaMA8xDTALBgNVBAMMBG5vZGUwKjAFBgMrZXADIQAchNBMSHNiB6Xq+wIUQyuzXRi+" +
    "MrYvw5+wmriFrY87KjAFBgMrZXADQQBV/Zvj/daCezNpZnQ2PVNyevCnEbF8hMvwCfAEUQ4Tq7x0+azzvF6o7oBk" +
    "zkYz2Af0M/f/oobaORztJhrhRuUE",
  "base64",
).toString("latin1");

/** A certificate as a node reports it. Its signature is wrong, but hakube only reads its end. */
export function certificateEnding(day: string): string {
  const end = `${day.slice(2).replaceAll("-", "")}000000Z`;
  return Buffer.from(sample.replace(/\d{12}Z(?=0)/, end), "latin1").toString("base64");
}
