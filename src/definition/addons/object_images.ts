import { isObject } from "../../json.ts";
import { valueAt } from "../json_path.ts";

/** Finds the images of all containers in Kubernetes objects, at any depth. */
export function imagesIn(value: unknown): string[] {
  if (Array.isArray(value)) return value.flatMap(imagesIn);
  return Object.entries(isObject(value) ? value : {}).flatMap(([key, inner]) => {
    if (!/^(containers|initContainers)$/.test(key) || !Array.isArray(inner)) return imagesIn(inner);
    return inner.map((container) => valueAt(container, ["image"])).filter((image) =>
      typeof image === "string"
    );
  });
}
