import { catalogueDirectory, provokeAll } from "./catalogue.ts";

/** Updates the catalogue of error messages. Review the diff afterwards. */
const { files } = await provokeAll();
for (const [name, text] of files) await Deno.writeTextFile(`${catalogueDirectory}/${name}`, text);
