/**
 * Compares versions of packages as dpkg does (deb-version(7)). The versions in the rpm repositories that hakube uses
 * have the same order.
 * @returns a negative number if the first one is older
 */
export function comparePackageVersions(one: string, other: string): number {
  const [first, second] = [split(one), split(other)];
  return first.epoch - second.epoch || compareSegments(first.upstream, second.upstream) ||
    compareSegments(first.revision, second.revision);
}

/** The newest of some packages; the first one if several have that version. */
export function newest<Package extends { readonly version: string }>(
  packages: readonly Package[],
): Package | undefined {
  return packages.toSorted((one, other) => comparePackageVersions(other.version, one.version))[0];
}

function split(version: string): { epoch: number; upstream: string; revision: string } {
  const [, epoch = "0", upstream = "", revision = ""] =
    /^(?:(\d+):)?(.*?)(?:-([^-]*))?$/s.exec(version) ?? [];
  return { epoch: Number(epoch), upstream, revision };
}

/** Texts and numbers take turns. */
function compareSegments(one: string, other: string): number {
  const [first, second] = [one.split(/(\d+)/), other.split(/(\d+)/)];
  for (let index = 0; index < Math.max(first.length, second.length); index++) {
    const [left, right] = [first[index] ?? "", second[index] ?? ""];
    const order = index % 2 === 0 ? compareTexts(left, right) : BigInt(left) - BigInt(right);
    if (Number(order) !== 0) return Number(order);
  }
  return 0;
}

function compareTexts(one: string, other: string): number {
  for (let index = 0; index < Math.max(one.length, other.length); index++) {
    const order = weight(one[index]) - weight(other[index]);
    if (order !== 0) return order;
  }
  return 0;
}

/** A tilde comes before the end, and letters come before other characters. */
function weight(character: string | undefined): number {
  if (character === undefined) return 0;
  if (character === "~") return -1;
  return character.charCodeAt(0) + (/[a-z]/i.test(character) ? 0 : 256);
}
