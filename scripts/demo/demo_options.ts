import { parseArgs } from "node:util";

/** The options of `deno task demo`. */
export interface DemoOptions {
  readonly masters: number;
  readonly workers: number;
  /** Install from a local mirror, and compile all its programs. */
  readonly fromSource: boolean;
  /** Install from a local mirror with downloaded programs, without asking the public package servers. */
  readonly prebuilt: boolean;
  /** Install from the public package servers, and fail if they are not reachable. */
  readonly onlyPublic: boolean;
  /** Install missing packages and build the mirror without asking. */
  readonly yes: boolean;
}

export const demoUsage = `Creates a test cluster in containers on this machine.

  --masters N     1, 3 or more masters (default: 3)
  --workers N     workers (default: 2)
  --from-source   install from a local mirror that is built from source, without internet access
  --prebuilt      install from a local mirror with the Kubernetes of conda-forge
  --public        install from the public package servers, and fail if they do not answer
  -y, --yes       install missing packages and build the mirror without asking`;

/**
 * Parses the command line.
 * @param isCi a CI system runs the demo, so it must not ask questions
 * @throws Error with a message for the user
 */
export function parseDemoOptions(args: readonly string[], isCi: boolean): DemoOptions {
  const { values } = parseArgs({
    args: [...args],
    options: {
      masters: { type: "string", default: "3" },
      workers: { type: "string", default: "2" },
      "from-source": { type: "boolean", default: false },
      prebuilt: { type: "boolean", default: false },
      public: { type: "boolean", default: false },
      yes: { type: "boolean", short: "y", default: false },
    },
  });
  const masters = parseCount("--masters", values.masters, 1, 9);
  if (masters === 2) {
    throw new Error("--masters 2 is not useful: if one fails, both stop; use 1 or 3");
  }
  const sources = (["public", "prebuilt", "from-source"] as const).filter((name) => values[name]);
  if (sources.length > 1) throw new Error(`use either --${sources.join(" or --")}`);
  return {
    masters,
    workers: parseCount("--workers", values.workers, 0, 80),
    fromSource: values["from-source"],
    prebuilt: values.prebuilt,
    onlyPublic: values.public,
    yes: values.yes || isCi,
  };
}

function parseCount(option: string, text: string, min: number, max: number): number {
  const number = Number(text);
  if (!/^\d+$/.test(text) || number < min || number > max) {
    throw new Error(`${option} must be a number from ${min} to ${max}, not "${text}"`);
  }
  return number;
}
