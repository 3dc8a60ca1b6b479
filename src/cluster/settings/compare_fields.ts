import { isObject } from "../../json.ts";

/** A field that differs between two documents. */
export interface FieldDifference {
  /** For example `evictionHard.memory.available`. */
  readonly path: string;
  readonly planned: unknown;
  readonly actual: unknown;
}

/** Compares a document with the planned one. Only planned keys count, because kubeadm adds defaults and drops empty values. */
export function differentFields(planned: unknown, actual: unknown, path = ""): FieldDifference[] {
  if (isObject(planned)) {
    const fields = isObject(actual) ? actual : {};
    return Object.entries(planned).flatMap(([key, value]) =>
      differentFields(value, fields[key], path === "" ? key : `${path}.${key}`)
    );
  }
  if (Array.isArray(planned) && Array.isArray(actual) && planned.length === actual.length) {
    const differ = planned.some((item, index) => differentFields(item, actual[index]).length > 0);
    return differ ? [{ path, planned, actual }] : [];
  }
  return isSameValue(planned, actual) ? [] : [{ path, planned, actual }];
}

/** The keys of the planned document, with the values of the actual one. */
export function withValuesOf(actual: unknown, planned: unknown): unknown {
  if (!isObject(planned)) return actual;
  return Object.fromEntries(
    Object.entries(planned).map(([key, value]) => [
      key,
      withValuesOf(isObject(actual) ? actual[key] : undefined, value),
    ]),
  );
}

/** Whether Kubernetes treats both values alike. It writes some differently. */
export function isSameValue(planned: unknown, actual: unknown): boolean {
  if (planned === actual || (isEmpty(planned) && isEmpty(actual))) return true;
  return [parseDuration, parseBytes].some((parse) =>
    parse(planned) !== undefined && parse(planned) === parse(actual)
  );
}

function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || value === false || value === 0 || value === "" ||
    value === "0" || value === "0s" || (Array.isArray(value) && value.length === 0);
}

const unitSeconds: Readonly<Record<string, number>> = { ms: 0.001, s: 1, m: 60, h: 3600 };

/** Kubernetes writes `1h` as `1h0m0s`. @returns seconds; undefined when the value is not a duration */
function parseDuration(value: unknown): number | undefined {
  if (typeof value !== "string" || !/^(\d+(\.\d+)?(ms|h|m|s))+$/.test(value)) return undefined;
  const parts = value.matchAll(/(\d+(?:\.\d+)?)(ms|h|m|s)/g);
  return parts.reduce(
    (sum, [, number, unit = ""]) => sum + Number(number) * (unitSeconds[unit] ?? 0),
    0,
  );
}

/** Kubernetes writes `1024Mi` as `1Gi`. @returns undefined when the value is not such a quantity */
function parseBytes(value: unknown): number | undefined {
  const [, number, prefix = "", binary] =
    /^(\d+(?:\.\d+)?)([kKMGT])(i?)$/.exec(typeof value === "string" ? value : "") ?? [];
  if (number === undefined) return undefined;
  return Number(number) * (binary ? 1024 : 1000) ** ("KMGT".indexOf(prefix.toUpperCase()) + 1);
}
