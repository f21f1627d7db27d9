import { parseWaitMs } from '../../../../src/shared/lib/duration.js';

/** The path and query of a request. Both stay as they were sent, so that the node judges them. */
export class Target {
  private readonly parameters: URLSearchParams;

  private constructor(
    readonly path: string,
    readonly query: string,
  ) {
    this.parameters = parametersOf(query);
  }

  /** Drops a fragment, as a node does. */
  static parse(text: string): Target {
    const [, path = '', query = ''] = /^([^?#]*)\??([^#]*)/.exec(text) ?? [];
    return new Target(path, query);
  }

  get text(): string {
    return this.query === '' ? this.path : `${this.path}?${this.query}`;
  }

  /** Null also if it is invalid. */
  get waitMs(): number | null {
    return /^\d+$/.test(this.only('wait') ?? '') ? null : this.durationMs('wait');
  }

  has(name: string): boolean {
    return this.parameters.has(name);
  }

  isSet(flag: string): boolean {
    return /^(?:|true)$/i.test(this.only(flag) ?? 'false');
  }

  /** Null also if it is invalid. */
  durationMs(name: string): number | null {
    return parseWaitMs(this.only(name) ?? '');
  }

  without(name: string): Target {
    const others = this.query.split('&').filter((pair) => !parametersOf(pair).has(name));
    return new Target(this.path, others.join('&'));
  }

  /** @param value - Percent-encoded. */
  with(name: string, value: string): Target {
    return new Target(this.path, `${this.without(name).query}&${name}=${value}`);
  }

  withWait(ms: number): Target {
    return this.with('wait', `${Math.max(1, Math.round(ms))}ms`);
  }

  /** Undefined also for a parameter that is repeated, which a node refuses. */
  only(name: string): string | undefined {
    const values = this.parameters.getAll(name);
    return values.length === 1 ? values[0] : undefined;
  }
}

/** The constructor removes one question mark, which would otherwise be that of a name. */
function parametersOf(query: string): URLSearchParams {
  return new URLSearchParams(`?${query}`);
}
