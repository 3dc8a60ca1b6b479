import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { repositoryFiles, repositoryRoot } from "../../../scripts/repository_files.ts";
import {
  inspectionText,
  writeInspectionPage,
} from "../../../scripts/screens/inspection_picture.ts";
import { sessionPicture, sessionScenes } from "../../../scripts/screens/session_scenes.ts";
import { defaultKubernetes } from "../../../src/catalog/kubernetes.ts";
import { minorVersion } from "../../../src/definition/version.ts";

/** Checks the pictures of the documentation without a browser. screens_test.ts compares those of the live view. */

/** GitHub shows a page this wide, and shrinks wider pictures. */
const pageWidth = 830;
/** What a laptop shows below the toolbars of its browser. */
const screenHeight = 700;

const files = await repositoryFiles();
const pictures = files.map(({ path }) => path).filter((path) => path.startsWith("docs/images/"));

async function pictureSize(path: string): Promise<{ width: number; height: number }> {
  const bytes = Buffer.from(await Deno.readFile(`${repositoryRoot}${path}`));
  // https://developers.google.com/speed/webp/docs/riff_container#extended_file_format
  if (bytes.toString("latin1", 8, 16) === "WEBPVP8X") {
    return { width: bytes.readUIntLE(24, 3) + 1, height: bytes.readUIntLE(27, 3) + 1 };
  }
  const [, width, height] = /^<svg [^>]*width="(\d+)" height="(\d+)"/.exec(bytes.toString()) ??
    assert.fail(`${path} has an unknown format`);
  return { width: Number(width), height: Number(height) };
}

function withoutMarkup(html: string): string {
  const entities = { lt: "<", gt: ">", quot: '"', "#x27": "'", "#39": "'", amp: "&" };
  return Object.entries(entities).reduce(
    (text, [name, character]) => text.replaceAll(`&${name};`, character),
    html.replaceAll(/<[^>]*>/g, ""),
  );
}

Deno.test("each picture is on a page, and is not taller than a screen", async () => {
  assert.ok(pictures.length > 0);
  const pages = files.filter(({ path }) => path.endsWith(".md"));
  for (const path of pictures) {
    const link = `${path.replace("docs/", "")})`;
    assert.ok(pages.some(({ text }) => text.includes(link)), `no page shows ${path}`);
    const { width, height } = await pictureSize(path);
    const shown = Math.round(height * Math.min(1, pageWidth / width));
    assert.ok(shown <= screenHeight, `${path} is ${shown} pixels high on a page`);
  }
});

Deno.test("the picture of inspect --html shows only text that the page has", async () => {
  const directory = await Deno.makeTempDir();
  try {
    const page = withoutMarkup(await Deno.readTextFile(await writeInspectionPage(directory)));
    const shown = (await Deno.readTextFile(`${repositoryRoot}${inspectionText}`)).split("\n");
    assert.ok(shown.length > 10);
    assert.deepEqual(
      shown.filter((line) => !page.includes(line)),
      [],
      "run: deno task generate picture",
    );
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
});

Deno.test("the recorded session has today's commands, questions and Kubernetes", async () => {
  const remedy = "run: deno task generate session";
  const picture = await Deno.readTextFile(`${repositoryRoot}${sessionPicture}`);
  const shown = withoutMarkup(picture).split("\n");
  const scenes = sessionScenes("10.20.0");
  const commands = shown.filter((_, index) => shown[index - 1] === "$");
  assert.deepEqual(commands, scenes.map(({ command }) => command), remedy);

  const versions = shown.filter((text) => /^v\d/.test(text));
  const minors = new Set(versions.map((version) => minorVersion(version.slice(1))));
  assert.deepEqual([...minors], [minorVersion(defaultKubernetes)], remedy);

  const question = shown.find((text) => text.endsWith("?")) ?? assert.fail(remedy);
  const source = files.filter(({ path }) => /^src\/.*(?<!_test)\.ts$/.test(path));
  assert.ok(source.some(({ text }) => text.includes(question)), remedy);
});
