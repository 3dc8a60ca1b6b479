// @ts-check
import "./type_stripping.js";

/** The entry point of the npm package. */

// Deno would load a literal path before the hooks exist.
const path = "../../main.ts";
/** @type {{ main: () => Promise<never> }} */
const { main } = await import(path);
await main();
