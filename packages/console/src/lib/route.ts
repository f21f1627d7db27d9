const views = ['cluster', 'keys', 'schemas', 'jobs', 'locks', 'leases', 'tokens'] as const;

export type View = (typeof views)[number];

/** Routes live in the fragment: no proxy has to know them, and nothing normalizes a key such as `..`. */
export interface Route {
  /** Null: the first view that the token permits. */
  readonly view: View | null;
  readonly query: URLSearchParams;
}

export function parseRoute(hash: string): Route {
  const [, name, query] = /^#\/(\w+)\/?(?:\?(.*))?$/s.exec(hash) ?? [];
  return { view: views.find((view) => view === name) ?? null, query: new URLSearchParams(query) };
}

export function hrefOf(view: View, parameters: Readonly<Record<string, string>> = {}): string {
  return `#/${view}${queryOf(parameters).replaceAll('%2F', '/')}`;
}

/** With its question mark, and without what is undefined. */
export function queryOf(parameters: Readonly<Record<string, string | number | undefined>>): string {
  const pairs = Object.entries(parameters).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${encodeURIComponent(value)}`],
  );
  return pairs.length === 0 ? '' : `?${pairs.join('&')}`;
}
