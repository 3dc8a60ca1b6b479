import { Buffer } from "node:buffer";
import { issueMirrorCertificate } from "../assets/mirror_secrets.ts";
import type { LiveCluster } from "../cluster/live_cluster.ts";
import { allFinished } from "../concurrency.ts";
import { urlHost } from "../definition/endpoint.ts";
import { ConnectionError } from "../errors.ts";
import { PackOffer } from "../pack/upload/pack_offer.ts";
import {
  openPackSession,
  type PackSession,
  type StoredEntries,
} from "../pack/upload/pack_session.ts";
import { planTransfers, type StoredPack } from "../pack/upload/stored_pack.ts";
import { resumeHint, uploadPack } from "../pack/upload/upload_pack.ts";
import { ConnectedNode } from "../runs/connect_nodes.ts";
import { mirrorLoginText } from "../runs/mirror_login.ts";
import { mirrorAssets } from "../spec/site/pack_mirror.ts";
import { mirrorPort } from "../spec/site/pack_server.ts";

/** A master that lacks the pack, or entries of it. */
export interface Receiver {
  readonly master: ConnectedNode;
  readonly stored: StoredEntries;
}

type Pack = StoredPack & { readonly sha256: string };

/** Seconds before each new attempt, after a connection was lost. */
const pauses = [1, 5, 15];

/**
 * Brings a pack to the masters that lack it. One master has it, or gets it from hakube. The others copy each entry as soon
 * as it is there, and get from hakube what they cannot copy.
 */
export async function distributePack(
  cluster: LiveCluster,
  pack: Pack,
  receivers: readonly Receiver[],
): Promise<void> {
  const complete = cluster.masters.find((one) => receivers.every(({ master }) => master !== one));
  const first = complete === undefined ? receivers[0] : undefined;
  const source = complete ?? first?.master;
  const others = receivers.filter((one) => one !== first);
  await using offer = source && others.length > 0 ? await startOffer(cluster, source) : undefined;
  if (source && others.length > 0 && offer === undefined) {
    cluster.say(
      `${source.node.nodeName}: cannot pass the pack on, so hakube uploads it to each master`,
    );
  }
  const arrivals = new Map(
    (first ? planTransfers(pack, first.stored) : [])
      .map(({ content }) => [content.sha256, Promise.withResolvers<boolean>()]),
  );
  const upload = ({ master, stored }: Receiver): Promise<void> =>
    withSession(
      cluster,
      master,
      (session) =>
        uploadPack(session, pack, stored.damaged, cluster, (sha256) =>
          arrivals.get(sha256)?.resolve(true)),
    ).finally(() =>
      arrivals.forEach(({ resolve }) =>
        resolve(false)
      )
    );
  await allFinished(
    receivers.map((one) =>
      one === first ? upload(one) : copyPack(cluster, pack, one, { offer, arrivals })
    ),
  );
}

/** The master that the others copy from. */
interface Source {
  readonly offer: PackOffer | undefined;
  /** For each entry that it lacks at the start: whether it has got it. */
  readonly arrivals: ReadonlyMap<string, PromiseWithResolvers<boolean>>;
}

function copyPack(
  cluster: LiveCluster,
  pack: Pack,
  { master, stored }: Receiver,
  { offer, arrivals }: Source,
): Promise<void> {
  const missing = new Map(
    planTransfers(pack, stored).map(({ content }) => [content.sha256, content]),
  );
  return withSession(cluster, master, async (session) => {
    for (const [sha256, content] of missing) {
      if (offer === undefined || await arrivals.get(sha256)?.promise === false) break;
      if (cluster.stop.aborted) break;
      const problem = await offer.copy(content, session);
      if (problem !== undefined) {
        cluster.say(`${session.nodeName}: ${problem}; hakube uploads it instead`);
        break;
      }
      missing.delete(sha256);
    }
    await uploadPack(session, pack, stored.damaged.filter((one) => missing.has(one)), cluster);
  });
}

async function startOffer(
  cluster: LiveCluster,
  master: ConnectedNode,
): Promise<PackOffer | undefined> {
  const { assets, ports, spec } = cluster;
  const password = await assets.readLine(mirrorAssets.password);
  const access = {
    address: `${urlHost(master.node.privateIP)}:${mirrorPort}`,
    secretName: Buffer.from(ports.random.bytes(16)).toString("hex"),
    certificate: await issueMirrorCertificate(assets, master.node, ports),
    ca: await assets.readLine(mirrorAssets.ca),
    login: mirrorLoginText({ format: "curl" }, password, spec.definition.mirrors, new Map()),
  };
  return await resuming(
    master,
    cluster,
    async () => PackOffer.start(await open(cluster, master), access),
  );
}

async function open(
  { runs }: LiveCluster,
  { connection, node }: ConnectedNode,
): Promise<PackSession> {
  return await openPackSession(connection, await runs.scripts.program("pack"), node.nodeName);
}

function withSession(
  cluster: LiveCluster,
  master: ConnectedNode,
  work: (session: PackSession) => Promise<void>,
): Promise<void> {
  return resuming(master, cluster, async () => {
    await using session = await open(cluster, master);
    await work(session);
  });
}

/** Does the work again on a new connection, if it has lost the old one. */
async function resuming<Result>(
  master: ConnectedNode,
  { ports: { clock }, say }: LiveCluster,
  work: () => Promise<Result>,
): Promise<Result> {
  for (let attempt = 0;; attempt++) {
    try {
      if (attempt > 0) await master.reconnect();
      return await work();
    } catch (error) {
      const isLost = error instanceof ConnectionError &&
        ["lost", "unreachable", "hung-up"].includes(error.failure);
      if (!isLost) throw error;
      const pause = pauses[attempt];
      if (pause === undefined) throw Object.assign(error, { hints: [resumeHint] });
      say(`${master.node.nodeName}: ${error.message}; the upload continues in ${pause} s`);
      await clock.sleep(pause);
    }
  }
}
