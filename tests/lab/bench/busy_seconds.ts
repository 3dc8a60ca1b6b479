/** How long the processors of this host have worked since it booted, for hakube and all machines of the lab together. */
export async function busySeconds(): Promise<number> {
  // Deno lets only a program with all permissions read /proc.
  const { stdout } = await new Deno.Command("head", { args: ["--lines=1", "/proc/stat"] }).output();
  const [user = NaN, nice = NaN, system = NaN, _idle, _waiting, irq = NaN, softIrq = NaN] =
    new TextDecoder().decode(stdout).split(/\s+/).slice(1).map(Number);
  return (user + nice + system + irq + softIrq) / 100;
}
