import { definitionDefaults } from "../definition_defaults.ts";
import { type DefinitionDraft, isInvalid } from "../definition_draft.ts";
import { errorAt, type FindingAt, warningAt } from "../finding.ts";
import { quote } from "../../text.ts";
import { durationIn } from "../../formats/duration.ts";

const yearHours = 8760;
const maxYears = 100;

/** Checks the lifetime of the etcd CA, and that CA and client have different names. */
export function checkCertificates(draft: DefinitionDraft): FindingAt[] {
  return [...checkExpiry(draft), ...checkCommonNames(draft)];
}

function checkExpiry(draft: DefinitionDraft): FindingAt[] {
  const written = draft.etcdCACertExpiry;
  if (written === undefined) return [];
  const path = ["etcdCACertExpiry"];
  const years = durationIn("h", written) / yearHours;
  const subject = `etcdCACertExpiry ${quote(written)}`;
  if (years < 1) {
    const message = `${subject} is shorter than one year, the lifetime of etcd's certificates`;
    return [errorAt(path, "duration-range", message, 'write "8760h" or more')];
  }
  if (years > maxYears) {
    const message = `${subject} is longer than ${maxYears} years`;
    return [errorAt(path, "duration-range", message, 'write "87600h" for ten years')];
  }
  if (years <= 10) return [];
  const message = `${subject} is longer than ten years: a stolen CA key stays valid for that time`;
  return [warningAt(path, "long-lived-ca", message, 'write "87600h" for ten years')];
}

/** A certificate with the same subject and issuer looks self-signed and fails verification. */
function checkCommonNames(draft: DefinitionDraft): FindingAt[] {
  const keys = ["etcdCACommonName", "etcdClientCommonName"] as const;
  if (keys.some((key) => isInvalid(draft, key))) return [];
  const [caName, clientName] = keys.map((key) => draft[key] ?? definitionDefaults[key]);
  if (caName === undefined || caName !== clientName) return [];
  const message = `etcdCACommonName and etcdClientCommonName must differ, but both are ${
    quote(caName)
  }`;
  const key = draft.etcdClientCommonName === undefined ? keys[0] : keys[1];
  return [errorAt([key], "duplicate-common-name", message)];
}
