/** Whether a JSON value is an object, not a list or null. */
export function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Sorts the keys of all objects in a JSON value, because their order has no meaning. Lists keep their order. */
export function sortKeys<Value>(value: Value): Value {
  if (Array.isArray(value)) return value.map((item) => sortKeys(item)) as Value;
  if (!isObject(value)) return value;
  const entries = Object.entries(value).sort(([a], [b]) => a < b ? -1 : 1);
  return Object.fromEntries(entries.map(([key, item]) => [key, sortKeys(item)])) as Value;
}
