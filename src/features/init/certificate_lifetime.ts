import type { Draft } from "../../definition/edit/new_definition.ts";
import { valueAt } from "../../definition/json_path.ts";
import { UsageError } from "../../errors.ts";
import { minLifetimeDays } from "../../spec/certificate_specs.ts";
import { quote } from "../../text.ts";

const hoursPerUnit: Readonly<Record<string, number>> = { y: 365 * 24, d: 24, h: 1 };

/** kubeadm's default. */
const defaultHours = 365 * 24;

/** A new CA is valid for ten years. */
const maxHours = 10 * defaultHours;

/**
 * Writes how long certificates are valid, in the hours that kubeadm wants. Minutes are refused, because `6m` looks like
 * half a year.
 * @param answer such as `5y`, `730d` or `43800h`
 * @throws UsageError
 */
export function withLifetime(draft: Draft, answer: string): Draft {
  const [, amount, unit = ""] = /^(\d{1,6}) ?(y|d|h)(?:ears?|ays?|ours?)?$/.exec(answer) ?? [];
  const hours = Number(amount) * (hoursPerUnit[unit] ?? Number.NaN);
  if (!(hours >= minLifetimeDays * 24 && hours <= maxHours)) {
    throw new UsageError(
      `${quote(answer)} is not a lifetime from ${minLifetimeDays} days to ten years`,
      [
        "write years, days or hours, such as 5y, 730d or 43800h",
      ],
    );
  }
  if (hours === defaultHours) return draft;
  const clusterConfiguration = {
    ...valueAt(draft, ["kubeadm", "clusterConfiguration"]) as object | undefined,
    certificateValidityPeriod: `${hours}h`,
  };
  return { ...draft, kubeadm: { ...draft["kubeadm"] as object | undefined, clusterConfiguration } };
}
