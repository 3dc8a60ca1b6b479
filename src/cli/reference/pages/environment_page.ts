import { configurableOptions, variableFor } from "../../options.ts";
import { jsonNamesVariable } from "../../../earlier/json_names.ts";
import type { ReferencePage } from "../reference_page.ts";

const otherVariables = [
  [
    `\`${jsonNamesVariable}\``,
    "With `legacy`, JSON output has the " +
    "[older kinds and values](json.md#older-names) of hakube's first release.",
  ],
  ["`NO_COLOR`", "If it is set, hakube prints no colors."],
  ["`CI`", "If it is set, long-running commands print plain lines instead of a live view."],
  ["`HTTPS_PROXY`, `HTTP_PROXY`, `NO_PROXY`", "The proxy for `hakube pack`."],
  ["`SSH_AUTH_SOCK`", "The socket of your SSH agent."],
];

/** Builds the page about environment variables. */
export function environmentPage(): ReferencePage {
  return {
    name: "environment",
    title: "Environment variables",
    source: "src/cli/reference/pages/environment_page.ts",
    blocks: [
      {
        kind: "text",
        text: "These variables set the defaults of options. An option on the command line wins.",
      },
      {
        kind: "table",
        head: ["variable", "meaning"],
        rows: [
          ...configurableOptions.map((option) => [
            `\`${variableFor(option)}\``,
            option.startsWith("--no-")
              ? `The same as \`${option}\`, with any value.`
              : `Default of \`${option}\`.`,
          ]),
          ...otherVariables,
        ],
      },
      {
        kind: "text",
        text: "Options that skip a question or a check, such as `--yes`, have no variable.",
      },
    ],
  };
}
