import {
  type ClusterDefinition,
  masterWithApiAddress,
  type NodeDefinition,
} from "../../../definition/cluster_definition.ts";
import { formatEndpoint } from "../../../definition/endpoint.ts";
import { findNetworkProvider } from "../../../spec/network/network_providers.ts";
import { formatCount } from "../../../text.ts";

/** Space below each row of masters for the lines between etcd members. */
const peersGap = 26;
/** With more workers, the last tile shows the number of the others. */
const maxWorkers = 24;

/**
 * Draws this machine, the API address, the masters with etcd, the workers and the networks.
 * @param width below 600, boxes are stacked to fit a phone
 */
export function clusterPicture(definition: ClusterDefinition, width: number): Picture {
  return new Drawing(definition, width).draw();
}

class Drawing {
  readonly #canvas: Canvas;
  /** Each node has its own load balancer. One box for all would look like a single point of failure. */
  readonly #isLocal: boolean;
  /** The height at which the last row of nodes reaches the right margin. */
  #lastFlow: number | undefined;

  constructor(readonly definition: ClusterDefinition, readonly width: number) {
    this.#canvas = new Canvas(width);
    this.#isLocal = definition.loadBalancer.type === "local";
  }

  draw(): Picture {
    const { masters, workers } = this.definition;
    const top = this.#drawTop();
    const mastersTop = top.bottom + 56;
    const mastersBottom = this.#drawMasters(masters, mastersTop, top.api);
    const workersTop = mastersBottom + 28;
    const workersBottom = workers.length === 0
      ? mastersBottom
      : this.#drawWorkers(workers, workersTop);
    this.#drawSides(top, { mastersTop, workersTop, hasWorkers: workers.length > 0 });
    const height = this.#drawNetworks(workersBottom + 20);
    return this.#canvas.picture(height);
  }

  /** Draws this machine and the API address, next to each other if there is room. */
  #drawTop(): { admin: Rect; api: Rect; bottom: number } {
    const isNarrow = this.width < 600;
    const { masterLoadBalancerAddress: address, loadBalancer } = this.definition;
    const admin = { x: 1, y: 1, width: isNarrow ? this.width - 2 : 250, height: 60, look: "admin" };
    const apiWidth = isNarrow ? this.width - 2 * this.#canvas.lane : 340;
    const api = {
      x: (this.width - apiWidth) / 2,
      y: isNarrow ? 96 : 1,
      width: apiWidth,
      height: 60,
      look: loadBalancer.type === "keepalived" ? "api moving" : "api",
    };
    this.#canvas.box(admin, "this machine", "assets, CA keys");
    if (this.#isLocal) {
      const name = `${formatEndpoint(address)} on each node`;
      this.#canvas.nameAndNote(api, name, "its haproxy uses any ready API server");
      return { admin, api, bottom: api.y + api.height };
    }
    const external = masterWithApiAddress(this.definition) ? "no load balancer" : "load balancer";
    const kind = loadBalancer.type === "keepalived" ? "virtual IP (keepalived)" : external;
    this.#canvas.box(api, formatEndpoint(address), kind);
    return { admin, api, bottom: api.y + api.height };
  }

  /** @returns the lower edge */
  #drawMasters(masters: readonly NodeDefinition[], top: number, api: Rect): number {
    const pills = [...this.#isLocal ? ["haproxy"] : [], "API server", "etcd"];
    const sizes = { minWidth: 86, maxWidth: 230, height: 58 + 30 * pills.length, rowGap: peersGap };
    const cells = this.#canvas.cells(masters.length, top + 34, sizes);
    const bottom = (cells.at(-1)?.y ?? top) + sizes.height + peersGap;
    this.#canvas.group(top, bottom, formatCount(masters.length, "master"));
    if (this.#isLocal) {
      for (const { x, y, width } of cells) {
        this.#canvas.line("flow inner", `M${x + width / 2} ${y + 80} v6`);
      }
      this.#drawLocalFlow(cells, 98);
    } else this.#drawFlow(api, top, cells);
    masters.forEach((node, index) => {
      const cell = cells[index];
      if (cell === undefined) return;
      this.#canvas.rect(cell);
      this.#canvas.nameAndNote({ ...cell, height: 54 }, node.nodeName, node.privateIP);
      pills.forEach((name, row) => {
        this.#canvas.pill(
          cell,
          cell.y + 56 + 30 * row,
          name,
          name === "etcd" ? "pill etcd" : "pill",
        );
      });
    });
    if (masters.length > 1) this.#drawPeers(cells);
    return bottom;
  }

  /** Draws lines from the API address to each master, or one line to the group. */
  #drawFlow(api: Rect, top: number, cells: readonly Rect[]): void {
    const from = { x: api.x + api.width / 2, y: api.y + api.height };
    // In a narrow drawing, separate lines would cross the group's label.
    const isOneRow = cells.every(({ y }) => y === cells[0]?.y);
    const ends = isOneRow && this.width >= 600
      ? cells.map(({ x, y, width }) => ({ x: x + width / 2, y }))
      : [{ x: from.x, y: top }];
    for (const { x, y } of ends) {
      const half = (from.y + y) / 2;
      const d = `M${from.x} ${from.y} C${from.x} ${half} ${x} ${half} ${x} ${y}`;
      this.#canvas.line("flow", d);
    }
  }

  /**
   * Connects the haproxy of each worker, and the API server of each master, to the right margin.
   * @param offset of these labels from the top of their cell
   */
  #drawLocalFlow(cells: readonly Rect[], offset: number): void {
    for (const [row, [first]] of Map.groupBy(cells, ({ y }) => y)) {
      if (first === undefined) continue;
      const right = this.width - this.#canvas.lane / 2;
      const y = row + offset;
      const up = this.#lastFlow === undefined ? "" : ` V${this.#lastFlow}`;
      this.#canvas.line("flow inner", `M${first.x + first.width / 2} ${y} H${right}${up}`);
      this.#lastFlow = y;
    }
  }

  /** Draws the connections between etcd members. */
  #drawPeers(cells: readonly Rect[]): void {
    const side = this.#canvas.lane + gap / 2;
    const rows = [...new Set(cells.map(({ y }) => y))];
    const buses = rows.map((row) => {
      const inRow = cells.filter(({ y }) => y === row);
      const y = row + (inRow[0]?.height ?? 0) + peersGap / 2;
      const middles = inRow.map(({ x, width }) => x + width / 2);
      for (const x of middles) {
        this.#canvas.line("peers", `M${x} ${y - peersGap / 2 - 8} V${y}`);
      }
      const from = rows.length > 1 ? side : Math.min(...middles);
      this.#canvas.line("peers", `M${from} ${y} H${Math.max(...middles)}`);
      return y;
    });
    if (rows.length === 1) return;
    this.#canvas.line("peers", `M${side} ${buses[0]} V${buses.at(-1)}`);
  }

  /** @returns the lower edge */
  #drawWorkers(workers: readonly NodeDefinition[], top: number): number {
    const shown = workers.length > maxWorkers ? maxWorkers - 1 : workers.length;
    const tiles = workers.length > shown ? shown + 1 : shown;
    const sizes = { minWidth: 96, maxWidth: 180, height: this.#isLocal ? 88 : 54, rowGap: gap };
    const cells = this.#canvas.cells(tiles, top + 34, sizes);
    const bottom = (cells.at(-1)?.y ?? top) + sizes.height + 16;
    this.#canvas.group(top, bottom, formatCount(workers.length, "worker"));
    cells.forEach((cell, index) => {
      const node = index < shown ? workers[index] : undefined;
      if (node === undefined) {
        this.#canvas.box({ ...cell, look: "more" }, `+ ${workers.length - shown}`, "more");
        return;
      }
      this.#canvas.rect(cell);
      this.#canvas.nameAndNote({ ...cell, height: 54 }, node.nodeName, node.privateIP);
      if (this.#isLocal) this.#canvas.pill(cell, cell.y + 56, "haproxy", "pill");
    });
    if (this.#isLocal) this.#drawLocalFlow(cells.slice(0, shown), 68);
    return bottom;
  }

  /** Draws the connections from this machine to the nodes, and from the workers to the API. */
  #drawSides(
    { admin, api }: { readonly admin: Rect; readonly api: Rect },
    { mastersTop, workersTop, hasWorkers }: {
      readonly mastersTop: number;
      readonly workersTop: number;
      readonly hasWorkers: boolean;
    },
  ): void {
    const x = this.#canvas.lane / 2;
    const ends = [mastersTop + 17, ...(hasWorkers ? [workersTop + 17] : [])];
    for (const end of ends) {
      this.#canvas.line("ssh", `M${x} ${admin.y + admin.height} V${end} H${this.#canvas.lane}`);
    }
    const room = this.width < 600 ? 170 : 230;
    const way = fit(describeRoute(this.definition), room, letterWidths.note);
    this.#canvas.text(x + 7, mastersTop - 8, way, "note", "start");
    if (!hasWorkers || this.#isLocal) return;
    const right = this.width - this.#canvas.lane / 2;
    const middle = api.y + api.height / 2;
    const d = `M${this.width - this.#canvas.lane} ${workersTop + 17} H${right} V${middle} H${
      api.x + api.width
    }`;
    this.#canvas.line("flow", d);
    this.#canvas.text(right - 7, mastersTop - 8, "kubelets", "note", "end");
  }

  /** @returns the height of the drawing */
  #drawNetworks(top: number): number {
    const { podNetworkCIDR, serviceCIDR, hooks } = this.definition;
    const name = findNetworkProvider(this.definition)?.name ?? hooks.networkProvider.reference;
    const band = {
      x: this.#canvas.lane,
      y: top,
      width: this.width - 2 * this.#canvas.lane,
      height: 58,
      look: "network",
    };
    this.#canvas.box(band, `pods ${podNetworkCIDR}`, `${name}; services ${serviceCIDR}`);
    return top + band.height + 2;
  }
}

function describeRoute({ masters, workers }: ClusterDefinition): string {
  const hosts = new Set([...masters, ...workers].map(({ ssh }) => ssh.jumpHost ?? "none"));
  if (hosts.size > 1) return "SSH through jump hosts";
  const [host] = hosts;
  return host === "none" ? "SSH" : `SSH through ${host}`;
}

/** Elements of an SVG. `look` is a CSS class of `templates/style/picture.css`. */
export interface Picture {
  readonly width: number;
  readonly height: number;
  readonly rects: readonly Rect[];
  readonly paths: readonly { readonly d: string; readonly look: string }[];
  readonly texts: readonly Text[];
}

export interface Rect {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
  readonly look: string;
}

export interface CellSizes {
  readonly minWidth: number;
  readonly maxWidth: number;
  readonly height: number;
  readonly rowGap: number;
}

export interface Text {
  readonly x: number;
  readonly y: number;
  readonly text: string;
  readonly look: string;
  readonly anchor: "start" | "middle" | "end";
}

/** Approximate width of a letter, rounded up. */
const letterWidths = { name: 7.8, note: 6.4 };
/** Space between boxes. */
const gap = 12;

/** Collects the elements of a drawing. */
class Canvas {
  readonly #rects: Rect[] = [];
  readonly #paths: { d: string; look: string }[] = [];
  readonly #texts: Text[] = [];
  /** Width of the margins left and right of the groups, where vertical lines run. */
  readonly lane: number;

  constructor(readonly width: number) {
    this.lane = width < 600 ? 22 : 34;
  }

  picture(height: number): Picture {
    const { width } = this;
    return { width, height, rects: this.#rects, paths: this.#paths, texts: this.#texts };
  }

  /** Adds a labeled box that contains other boxes. */
  group(top: number, bottom: number, label: string): void {
    const { lane, width } = this;
    const size = { width: width - 2 * lane, height: bottom - top };
    this.#rects.push({ x: lane, y: top, ...size, look: "group" });
    this.text(lane + gap, top + 22, label, "label", "start");
  }

  /** Adds a line. @param d SVG path data */
  line(look: string, d: string): void {
    this.#paths.push({ d, look });
  }

  /** Adds a box without text. */
  rect(place: Rect): void {
    this.#rects.push(place);
  }

  /** Computes cells of equal width in centered rows. */
  cells(count: number, top: number, { minWidth, maxWidth, height, rowGap }: CellSizes): Rect[] {
    const room = this.width - 2 * this.lane - gap;
    const columns = Math.max(1, Math.min(count, Math.floor(room / (minWidth + gap))));
    const width = Math.min(maxWidth, room / columns - gap);
    return Array.from({ length: count }, (_, index) => {
      const row = Math.floor(index / columns);
      const inRow = Math.min(columns, count - row * columns);
      const used = inRow * (width + gap) - gap;
      const x = (this.width - used) / 2 + (index % columns) * (width + gap);
      return { x, y: top + row * (height + rowGap), width, height, look: "node" };
    });
  }

  /** Adds a box with a name and a note below the name. */
  box(place: Rect, name: string, note: string): void {
    this.#rects.push(place);
    this.nameAndNote(place, name, note);
  }

  /** Adds a centered name and a note below it, without a box. */
  nameAndNote({ x, y, width, height }: Rect, name: string, note: string): void {
    const [middle, line] = [x + width / 2, y + height / 2];
    this.text(middle, line - 3, fit(name, width, letterWidths.name), "name", "middle");
    this.text(middle, line + 15, fit(note, width, letterWidths.note), "note", "middle");
  }

  /** Adds a rounded label that fills the width of a box. */
  pill({ x, width }: Rect, y: number, text: string, look: string): void {
    this.#rects.push({ x: x + 8, y, width: width - 16, height: 24, look });
    this.text(x + width / 2, y + 16.5, text, "pilltext", "middle");
  }

  text(x: number, y: number, text: string, look: string, anchor: Text["anchor"]): void {
    this.#texts.push({ x, y, text, look, anchor });
  }
}

/** Shortens a text to fit a box. A long host name is cut to its first part. */
function fit(text: string, width: number, letterWidth: number): string {
  const max = Math.floor((width - 6) / letterWidth);
  if (text.length <= max) return text;
  const [host = "", ...domain] = text.split(".");
  const isHost = domain.length > 0 && !/^\d+$/.test(host);
  return isHost && host.length <= max ? host : `${text.slice(0, max - 1)}…`;
}
