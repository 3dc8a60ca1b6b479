// @ts-check

/** Imports the files on the command line. install_test.ts puts it in the place of the installed `start.js`. */

await import(import.meta.resolve("./type_stripping.js"));
for (const path of Deno.args) await import(`file://${path}`);
