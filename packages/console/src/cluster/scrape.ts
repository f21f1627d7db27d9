/** Cumulative counts by upper bound in seconds, in ascending order. */
export type Buckets = Map<number, number>;

/** What the console uses of `GET /metrics`. */
export interface Scrape {
  node: string;
  keys: number;
  revision: number;
  requests: number;
  /** Requests with status 429 or 5xx. */
  failures: number;
  readonly writes: Buckets;
  readonly syncs: Buckets;
}

const sampleLine =
  /^raftdb_(info|store_keys|store_revision|http_request_duration_seconds_count|(?:proposal|log_write)_duration_seconds_bucket)(?:\{(.*)\})? (\S+)$/gm;

/** Leaves out probes, scrapes and the polling of the cluster view. */
const dataRoute = /route="\/(?:key|batch|increment|txn|lock|lease|watch)/;

export function parseScrape(text: string): Scrape {
  const scrape: Scrape = {
    node: '',
    keys: 0,
    revision: 0,
    requests: 0,
    failures: 0,
    writes: new Map(),
    syncs: new Map(),
  };
  for (const [, name = '', labels = '', value] of text.matchAll(sampleLine)) {
    addSample(scrape, { name, labels }, Number(value));
  }
  return scrape;
}

function addSample(scrape: Scrape, { name, labels }: { name: string; labels: string }, value: number): void {
  if (name === 'info') {
    scrape.node = labelOf(labels, 'node');
  } else if (name.startsWith('store_')) {
    scrape[name === 'store_keys' ? 'keys' : 'revision'] = value;
  } else if (name.endsWith('_bucket')) {
    const buckets = name.startsWith('proposal') ? scrape.writes : scrape.syncs;
    const bound = Number(labelOf(labels, 'le').replace('+Inf', 'Infinity'));
    buckets.set(bound, (buckets.get(bound) ?? 0) + value);
  } else if (dataRoute.test(labels)) {
    scrape.requests += value;
    scrape.failures += /^(?:5|429)/.test(labelOf(labels, 'status')) ? value : 0;
  }
}

function labelOf(labels: string, name: string): string {
  return new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(labels)?.[1] ?? '';
}

/** A quantile of the observations between two scrapes, interpolated as in Prometheus; null if there were none. */
export function quantileMs(quantile: number, { before, after }: { before: Buckets; after: Buckets }): number | null {
  const countUpTo = (bound: number): number => (after.get(bound) ?? 0) - (before.get(bound) ?? 0);
  const rank = quantile * countUpTo(Infinity);
  if (rank <= 0) {
    return null;
  }
  let lower = 0;
  for (const upper of after.keys()) {
    if (upper !== Infinity) {
      if (countUpTo(upper) >= rank) {
        return 1000 * (lower + ((upper - lower) * (rank - countUpTo(lower))) / (countUpTo(upper) - countUpTo(lower)));
      }
      lower = upper;
    }
  }
  return 1000 * lower;
}
