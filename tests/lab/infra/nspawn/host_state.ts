import { outputOf } from "../../../support/run_program.ts";

/** Commands that list everything a program can leave behind on a Linux host, one item per line. */
const lists = {
  // Only programs: the kernel's own processes have no arguments. This shell is excluded.
  processes: `for process in /proc/[0-9]*; do
    [ $process = /proc/$$ ] || mapfile -d '' -t words <$process/cmdline || continue
    [ $process = /proc/$$ ] || [ -z "\${words[*]}" ] || echo "\${words[*]}"
  done 2>/dev/null; true`,
  mounts: "findmnt --raw --noheadings --output TARGET,FSTYPE",
  namespaces: "ls /run/netns 2>/dev/null; lsns --raw --noheadings --output TYPE,NS",
  interfaces: "ip -brief link | cut -d' ' -f1; ip -brief -4 address | awk '{ print $1, $3 }'",
  cgroups: "find /sys/fs/cgroup -type d",
  packetFilter: "! command -v nft >/dev/null || nft --stateless list ruleset",
  units:
    "[ ! -d /run/systemd/system ] || systemctl list-units --all --plain --no-legend | cut -d' ' -f1",
  settings:
    "cd /proc/sys; grep -s . fs/inotify/max_user_instances net/netfilter/nf_conntrack_max net/ipv4/ip_forward; true",
} as const;

type Kind = keyof typeof lists;

/** The state of a host: sorted lines for each kind. */
export type HostState = Readonly<Record<Kind, readonly string[]>>;

const kinds = Object.keys(lists) as Kind[];

/**
 * Records the state of a host. Use {@link leftBehind} to compare two states.
 * @param inHost the start of a command line that runs on another host; by default, this host is inspected
 */
export async function hostState(inHost: readonly string[] = []): Promise<HostState> {
  const entries: [Kind, readonly string[]][] = [];
  // One after the other, because these commands would otherwise appear among the processes.
  for (const kind of kinds) {
    const text = await outputOf([...inHost, "bash", "-c", lists[kind]]);
    entries.push([kind, text.split("\n").filter((line) => line !== "").sort()]);
  }
  return Object.fromEntries(entries) as HostState;
}

/**
 * Lists what was added and removed between two states, for example `processes: + haproxy -db`.
 * @param concerning only returns matching lines, for a host that is also used by others
 */
export function leftBehind(before: HostState, after: HostState, concerning = /^/): string[] {
  return kinds.flatMap((kind) => {
    const added = without(after[kind], before[kind]).map((line) => `${kind}: + ${line}`);
    const removed = without(before[kind], after[kind]).map((line) => `${kind}: - ${line}`);
    return [...added, ...removed].filter((line) => concerning.test(line));
  });
}

/** Removes each line of `others` once from `some`. */
function without(some: readonly string[], others: readonly string[]): string[] {
  const remaining = [...others];
  return some.filter((line) => {
    const at = remaining.indexOf(line);
    if (at >= 0) remaining.splice(at, 1);
    return at < 0;
  });
}
