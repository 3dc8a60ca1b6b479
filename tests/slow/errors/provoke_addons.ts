import { chartSources } from "../../support/fakes/chart_sources.ts";
import { byCommand, type Provocation } from "../../support/in_process/provocation.ts";

const http = await chartSources("1.0.0");
const start = "masters: [10.0.0.1, 10.0.0.2, 10.0.0.3]\n";
const chart = '{ repository: "https://charts.example/charts", name: shop, version: 1.0.0 }';

function command(name: string, line: string, keys = ""): Provocation {
  return byCommand(name, ["addons", ...line.split(" ")], { http, stdin: start + keys });
}

/** The errors of the commands that look up add-ons. */
export const addonErrors: readonly Provocation[] = [
  command("addons add with options that do not fit", "add - traefik --version 1.0.0"),
  command(
    "addons add with a range",
    "add - shop --chart https://charts.example/charts --version 1.x",
  ),
  command(
    "a version that does not exist",
    "add - shop --chart https://charts.example/charts --version 2.0.0",
  ),
  command("a chart that does not exist", "add - shops --chart https://charts.example/charts"),
  command(
    "a chart that has moved to a registry",
    "add - moved --chart https://charts.example/charts",
  ),
  command(
    "a web page instead of a repository",
    "add - shop --chart https://charts.example/page/shop",
  ),
  command(
    "a web page instead of a registry",
    "add - shop --chart oci://registry.example/team/image",
  ),
  command(
    "a web page instead of a manifest",
    "add - shop --manifest https://charts.example/page/index.yaml",
  ),
  command(
    "an image instead of a chart",
    "add - shop --chart oci://registry.example/team/image:1.0.0",
  ),
  command(
    "addons pin with an unknown name",
    "pin - shpo",
    `addons: [{ name: shop, chart: ${chart} }]`,
  ),
  command(
    "addons pin with an alias",
    "pin - a",
    `addons: [{ name: a, chart: &a ${chart} }, { name: b, chart: *a }]`,
  ),
  command("addons images with a wrong host", "images - --host ssh://build"),
];
