import { definitionDefaults } from "../definition_defaults.ts";
import { type DefinitionDraft, isInvalid } from "../definition_draft.ts";
import { normalizeDirectory } from "../directory.ts";
import { errorAt, type FindingAt } from "../finding.ts";
import { quote } from "../../text.ts";

const directoryKeys = ["etcdPKIDir", "sshKeysDir", "scriptsDir"] as const;

/** Other paths in the assets directory (`assetPaths` of the spec). */
const reservedPaths = [
  "pki/kubernetes",
  "known_hosts",
  "manifest.json",
  "cluster.json",
];

interface UsedPath {
  readonly owner: string;
  readonly path: string;
}

/** Checks that the directories in the assets do not overlap. */
export function checkDirectories(draft: DefinitionDraft): FindingAt[] {
  const used: UsedPath[] = reservedPaths.map((path) => ({
    owner: `hakube's own ${quote(path)}`,
    path,
  }));
  // Defaults first, so that errors are reported at a key that the user wrote.
  const written = directoryKeys.filter((key) => Object.hasOwn(draft, key));
  const defaults = directoryKeys.filter((key) => !written.includes(key));
  return [...defaults, ...written].flatMap((key) => {
    if (isInvalid(draft, key)) return [];
    const directory = normalizeDirectory(draft[key] ?? definitionDefaults[key]);
    const other = used.find(({ path }) => overlap(path, directory));
    used.push({ owner: `${key} ${quote(directory)}`, path: directory });
    if (other === undefined) return [];
    const message = `${key} ${quote(directory)} overlaps with ${other.owner}`;
    return [errorAt([key], "colliding-directories", message)];
  });
}

/** Ignores case, as some file systems do. */
function overlap(a: string, b: string): boolean {
  const [left, right] = [`${a.toLowerCase()}/`, `${b.toLowerCase()}/`];
  return left.startsWith(right) || right.startsWith(left);
}
