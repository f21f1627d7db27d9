export interface Connection {
  readonly endpoints: string;
  readonly token?: string;
  readonly tls?: { readonly ca: string };
}

/** One line of JSON to the writer. It responds to each with one line. */
export type Order =
  | { readonly kind: 'connect'; readonly connection: Connection }
  | { readonly kind: 'check' }
  | { readonly kind: 'fill' }
  | { readonly kind: 'startTraffic' }
  | { readonly kind: 'finishTraffic' };

/** What happened since the previous check. */
export interface Report {
  readonly acknowledged: number;
  /** Writes acknowledged since the start. They are numbered from 0 in that order. */
  readonly total: number;
  /** The numbers of acknowledged writes that are missing or wrong now. Each is reported once. */
  readonly lost: readonly number[];
  /** The longest that one write took, with all retries. */
  readonly pauseMs: number;
  /** When that write ended, and how the attempts of all clients had failed during it. */
  readonly pauseDetail: string;
  /** The errors at which the client gave up, each once. */
  readonly errors: readonly string[];
}
