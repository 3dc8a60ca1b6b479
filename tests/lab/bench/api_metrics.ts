/** The metrics of an API server, in the text format of Prometheus. */
export class ApiMetrics {
  readonly #samples: readonly Sample[];

  constructor(text: string) {
    this.#samples = text.split("\n").flatMap((line) => {
      const [, name, labels = "", value] = /^(\w+)(?:\{(.*)\})? (\S+)$/.exec(line) ?? [];
      return name === undefined ? [] : { name, labels, value: Number(value) };
    });
  }

  /** Adds up a metric over all its labels. */
  sum(name: string): number {
    return this.#find(name).reduce((sum, { value }) => sum + value, 0);
  }

  /**
   * How long requests took since an earlier time, without watches and connections to pods, which stay open.
   * @param share of the requests that were at least as fast, for example 0.99
   * @returns an upper limit in seconds; Infinity if some took longer than the API server measures
   */
  requestSeconds(share: number, earlier: ApiMetrics): number {
    const before = earlier.#requestsWithin();
    const counts = [...this.#requestsWithin()]
      .map(([limit, count]) => [limit, count - (before.get(limit) ?? 0)] as const)
      .toSorted(([one], [other]) => one - other);
    const total = counts.at(-1)?.[1] ?? 0;
    return counts.find(([, count]) => count >= share * total)?.[0] ?? NaN;
  }

  /** The number of requests that took at most as many seconds. */
  #requestsWithin(): Map<number, number> {
    const counts = new Map<number, number>();
    for (const { labels, value } of this.#find("apiserver_request_duration_seconds_bucket")) {
      if (/verb="(WATCH|CONNECT)"/.test(labels)) continue;
      const limit = Number(/\ble="([^"]*)"/.exec(labels)?.[1]?.replace("+Inf", "Infinity"));
      counts.set(limit, (counts.get(limit) ?? 0) + value);
    }
    return counts;
  }

  #find(name: string): readonly Sample[] {
    return this.#samples.filter((sample) => sample.name === name);
  }
}

interface Sample {
  readonly name: string;
  /** As `verb="GET",le="0.1"`. */
  readonly labels: string;
  readonly value: number;
}
