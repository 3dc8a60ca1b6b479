// @ts-check
import { readFileSync } from "node:fs";
import module from "node:module";

/**
 * Lets Deno import the TypeScript files of the npm package. Deno does not compile files below `node_modules` by itself,
 * and npm cannot compile them during the installation (docs/development/releases.md).
 */

/**
 * @typedef {{ parentURL?: string }} Context
 * @typedef {(name: string, context: Context, next: (name: string, context: Context) => object) => object} Hook
 * @typedef {object} NewerModule What the types of Node in deno.lock lack.
 * @property {(hooks: { resolve: Hook, load: Hook }) => void} registerHooks
 * @property {(text: string, options: { mode: "transform" }) => string} stripTypeScriptTypes
 */
const { registerHooks, stripTypeScriptTypes } = /** @type {typeof module & NewerModule} */ (module);

/** Deno decides by the name whether a module is JavaScript, so each module gets this suffix. */
const suffix = ".mjs";

registerHooks({
  resolve(specifier, context, next) {
    if (!/^(\.|file:).*\.ts$/.test(specifier)) return next(specifier, context);
    const url = `${new URL(specifier, context.parentURL)}${suffix}`;
    return { url, format: "module", shortCircuit: true };
  },
  load(url, context, next) {
    // With a hook, Deno would run JSON as JavaScript when a package requires it, as ssh2 does.
    if (url.endsWith(".json")) return { ...next(url, context), format: "json" };
    if (!url.endsWith(`.ts${suffix}`)) return next(url, context);
    const text = readFileSync(new URL(url.slice(0, -suffix.length)), "utf8");
    // Without "transform", parameter properties are an error.
    const source = stripTypeScriptTypes(text, { mode: "transform" });
    return { source, format: "module", shortCircuit: true };
  },
});
