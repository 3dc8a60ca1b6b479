import { text } from "../text_formats.ts";
import { file } from "./file_key.ts";
import { object, optional, required } from "./key.ts";

/** How long hakube repeats a check if the definition has no time limit. */
export const defaultCheckTimeout = "10m";

/** The keys of `applicationCheck`. */
export const applicationCheckSchema = object({
  script: required(file("setting"), {
    meaning:
      "A bash script, relative to the definition. It runs as root on a master, where kubectl works, and gets " +
      "the name of the node as its argument. It becomes part of the assets, so it must not contain secrets.",
    example: "./check.sh",
  }),
  timeout: optional(text("duration"), {
    meaning: "How long hakube repeats the script until it exits with 0, from `10s` to `6h`.",
    default: defaultCheckTimeout,
    example: "30m",
  }),
});
