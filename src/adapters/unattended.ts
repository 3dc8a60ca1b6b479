/**
 * A job can have a terminal too, in which nobody waits for a question. This file reads /proc and /dev/fd, so it needs all
 * permissions. What it cannot find out is no sign of a job, so hakube asks then.
 */

/** Whether this process runs in the background, with `nohup`, or for another program. */
export function isUnattended(): boolean {
  return [isInBackground, ignoresHangUp, isCollected].some((sign) => {
    try {
      return sign();
    } catch {
      return false;
    }
  });
}

/** After the program's name, the third field is the process group, and the sixth is the group that has the terminal. */
function isInBackground(): boolean {
  const stat = Deno.readTextFileSync("/proc/self/stat");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const [own, foreground] = [Number(fields[2]), Number(fields[5])];
  return foreground > 0 && own !== foreground;
}

/** `nohup` makes a process ignore SIGHUP, which is the lowest bit of this mask. */
function ignoresHangUp(): boolean {
  return /^SigIgn:\s+\w*[13579bdf]$/m.test(Deno.readTextFileSync("/proc/self/status"));
}

/** A program that starts hakube reads each output through a pipe of its own. A shell's `2>&1 | tee` has only one. */
function isCollected(): boolean {
  const outputs = [1, 2].map((descriptor) => Deno.statSync(`/dev/fd/${descriptor}`));
  return outputs.every(({ isFifo, isSocket }) => isFifo || isSocket) &&
    outputs[0]?.ino !== outputs[1]?.ino;
}
