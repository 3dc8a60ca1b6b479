import { Buffer } from "node:buffer";
import * as z from "zod";
import type { NodeDefinition } from "../../definition/cluster_definition.ts";
import { apiServerAddress } from "../../definition/endpoint.ts";
import type { SshConnection } from "../../ports.ts";
import { RequestSession } from "../../runs/request_session.ts";
import {
  type LiveObject,
  type ObjectName,
  parseLiveObjects,
  parseObjectName,
} from "./addon_objects.ts";
import { type EditedObject, findEdits } from "./edited_objects.ts";
import { type InstalledAddons, parseInstalledAddons } from "./installed_addons.ts";

const text = z.base64().transform((encoded) => Buffer.from(encoded, "base64").toString("utf8"));

const answer = z.object({ records: text, objects: text }).nullable();
const answers = { addons: answer, fields: answer, render: answer };

/** What the add-ons of a definition would put into the cluster. */
export interface RenderedAddons {
  /** By the name of the add-on. One that the master could not read or render is missing. */
  readonly objects: ReadonlyMap<string, readonly ObjectName[]>;
  /** Why these are missing, by their name. */
  readonly errors: ReadonlyMap<string, string>;
  /** Those of the objects that exist, by their ID. */
  readonly live: ReadonlyMap<string, LiveObject>;
  /** The names of all Helm releases in the cluster. */
  readonly releases: ReadonlySet<string>;
}

/** Asks a master about add-ons. Each method can throw a ConnectionError. */
export class AddonSession implements AsyncDisposable {
  private constructor(private readonly session: RequestSession<typeof answers>) {}

  /** @param program text of `lib/sessions/addons.sh` */
  static async open(
    connection: SshConnection,
    master: NodeDefinition,
    program: string,
  ): Promise<AddonSession> {
    const session = await RequestSession.open(connection, {
      program: {
        name: "hakube-addons",
        text: program,
        args: [apiServerAddress(master)],
        greeting: '{"hakube":"addons","protocol":2}',
      },
      answers,
      answerSeconds: 75,
      maxAnswerLength: 32 * 2 ** 20,
    }, master.nodeName);
    return new AddonSession(session);
  }

  /** @returns undefined if its API server or its etcd does not answer */
  async installed(): Promise<InstalledAddons | undefined> {
    const found = await this.session.ask("addons");
    return found === null ? undefined : parseInstalledAddons(found);
  }

  /**
   * The objects that someone has edited.
   * @param installed another session may still be reading them
   * @returns undefined if its API server does not answer
   */
  async edits(
    installed: InstalledAddons | Promise<InstalledAddons | undefined>,
  ): Promise<EditedObject[] | undefined> {
    const [known, found] = await Promise.all([installed, this.session.ask("fields")]);
    return known === undefined || found === null ? undefined : findEdits(known, found);
  }

  /**
   * Lets the master download and render add-ons. It applies nothing.
   * @param bundle of a run that would apply them
   * @param count how many they are
   */
  async render(bundle: Uint8Array, count: number): Promise<RenderedAddons> {
    const seconds = 75 + count * 130;
    const found = await this.session.send("render", [`${bundle.length}`], [bundle], seconds);
    return parseRendered(found?.objects ?? "");
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.session[Symbol.asyncDispose]();
  }
}

/** Parses the output of `print_planned_objects`. */
export function parseRendered(output: string): RenderedAddons {
  const lines = output.split("\n").map((line) => {
    const [name = "", key = "", ...rest] = line.split(" ");
    return { name, key, text: rest.join(" ") };
  });
  const { object = [], done = [], error = [], live = [], release = [] } = Object.groupBy(
    lines,
    ({ key }) => key,
  );
  const byAddon = Map.groupBy(object, ({ name }) => name);
  const objectsOf = (addon: string): ObjectName[] =>
    (byAddon.get(addon) ?? []).flatMap(({ text }) => parseObjectName(text) ?? []);
  return {
    objects: new Map(done.map(({ name }) => [name, objectsOf(name)])),
    errors: new Map(error.map(({ name, text }) => [name, text])),
    live: parseLiveObjects(live.map(({ text }) => text)),
    releases: new Set(release.map(({ text }) => text)),
  };
}
