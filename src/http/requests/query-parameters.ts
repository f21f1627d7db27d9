import type { ProblemCode } from '../../shared/protocol/problems.js';
import { parseWaitMs, TIMEOUT_MS_MAX } from '../../shared/lib/duration.js';
import { Problem } from '../../services/context/problem.js';

/** A text without these needs no decoding. */
const ESCAPED = /[%+]/;

/** Parameters that say how to handle a request and not what it is. */
const HANDLING = ['redirect', 'timeout', 'wait', 'pretty', 'skip'];

/** Parameters of every route. `pretty`: see pretty-json.ts. */
const EVERYWHERE = ['pretty'];

/** The query of a request: parameters of its route. */
export class QueryParameters {
  /** @param lists - The values of parameters that may be repeated. */
  private constructor(
    private readonly values: ReadonlyMap<string, string>,
    private readonly lists: ReadonlyMap<string, readonly string[]> = new Map(),
  ) {}

  /**
   * Reads the part of `target` behind the question mark, `+` being a space.
   *
   * @param target - The request target as it arrived.
   * @param known - Names that the route takes.
   * @param repeatable - Those of them that may be given more than once.
   * @throws Problem INVALID_PARAMETER for an unknown or repeated name and for text that is not percent-encoded UTF-8; INVALID_LEVEL if
   *   that is the level.
   */
  static parse(target: string, known: readonly string[], repeatable: readonly string[] = []): QueryParameters {
    const start = target.indexOf('?');
    if (start === -1) {
      return none;
    }
    const values = new Map<string, string>();
    const lists = new Map<string, string[]>();
    for (const pair of withoutFragment(target.slice(start + 1)).split('&')) {
      if (pair !== '') {
        const { name, value } = readPair(pair, known);
        if (repeatable.includes(name)) {
          lists.set(name, [...(lists.get(name) ?? []), value]);
        } else if (values.has(name)) {
          throw invalid(name, `Specify ${name} only once.`);
        } else {
          values.set(name, value);
        }
      }
    }
    const query = new QueryParameters(values, lists);
    query.flag('pretty');
    return query;
  }

  static readonly empty = new QueryParameters(new Map());

  has(name: string): boolean {
    return this.values.has(name);
  }

  text(name: string): string | null {
    return this.values.get(name) ?? null;
  }

  /** All values of a parameter that may be repeated. */
  all(name: string): readonly string[] {
    return this.lists.get(name) ?? [];
  }

  /** `true`, or the bare name, is true; `false` and absence are false. */
  flag(name: string): boolean {
    return this.optionalFlag(name) ?? false;
  }

  /** As {@link flag}; null if the parameter is absent. */
  optionalFlag(name: string): boolean | null {
    switch (this.values.get(name)?.toLowerCase()) {
      case undefined:
        return null;
      case '':
      case 'true':
        return true;
      case 'false':
        return false;
      default:
        throw invalid(name, `Use ${name}=true or ${name}=false.`);
    }
  }

  /** A whole number within the bounds, null if the parameter is absent. */
  integer(name: string, bounds: { readonly min: number; readonly max: number }): number | null {
    const text = this.values.get(name);
    if (text === undefined) {
      return null;
    }
    const value = /^\d{1,16}$/.test(text) ? Number(text) : NaN;
    if (!(value >= bounds.min && value <= bounds.max)) {
      throw invalid(name, `${name} must be an integer from ${bounds.min} to ${bounds.max}.`);
    }
    return value;
  }

  /** A revision of the store, null if the parameter is absent. */
  revision(name: string): number | null {
    return this.integer(name, { min: 0, max: Number.MAX_SAFE_INTEGER });
  }

  /** Milliseconds that `timeout` asks for. */
  timeoutMs(defaultMs: number): number {
    return this.durationMs('timeout') ?? defaultMs;
  }

  /** How long to `wait`: as {@link durationMs}, but with its unit. */
  waitMs(): number | null {
    const text = this.text('wait');
    if (text !== null && /^\d+$/.test(text)) {
      throw invalid('wait', 'wait must be a duration with a unit, such as 500ms, 2s or 1m.');
    }
    return this.durationMs('wait');
  }

  /** A time to wait: `500ms`, `2s`, `1m` or a bare number of milliseconds; null if the parameter is absent. */
  durationMs(name: string): number | null {
    const text = this.values.get(name);
    if (text === undefined) {
      return null;
    }
    const value = parseWaitMs(text);
    if (value === null) {
      throw invalid(name, `${name} must be a duration such as 500ms, 2s or 1m, at most ${TIMEOUT_MS_MAX / 60_000}m.`);
    }
    return value;
  }

  /** The parameters as pairs in the order of their names, without those that only say how to handle the request. */
  canonical(): readonly (readonly [name: string, value: string])[] {
    return [...this.values].filter(([name]) => !HANDLING.includes(name)).sort(([a], [b]) => (a < b ? -1 : 1));
  }
}

const none = QueryParameters.empty;

/** Parses the queries of one route. It keeps the latest result, since most requests differ only in their paths. */
export class QueryParser {
  private latestText = '';
  private latest = none;

  constructor(
    private readonly known: readonly string[],
    private readonly repeatable: readonly string[],
  ) {}

  /** See {@link QueryParameters.parse}. */
  parse(target: string): QueryParameters {
    const start = target.indexOf('?');
    if (start === -1) {
      return none;
    }
    const text = target.slice(start);
    if (text !== this.latestText) {
      this.latest = QueryParameters.parse(text, this.known, this.repeatable);
      this.latestText = text;
    }
    return this.latest;
  }
}

function readPair(pair: string, known: readonly string[]): { readonly name: string; readonly value: string } {
  const equals = pair.indexOf('=');
  const name = decode(equals === -1 ? pair : pair.slice(0, equals), '');
  if (!known.includes(name) && !EVERYWHERE.includes(name)) {
    throw invalid(
      '',
      `This route accepts ${known.length === 0 ? 'no parameters' : known.join(', ')} in the query string.`,
    );
  }
  return { name, value: equals === -1 ? '' : decode(pair.slice(equals + 1), name) };
}

function decode(text: string, name: string): string {
  if (!ESCAPED.test(text)) {
    return text;
  }
  try {
    return decodeURIComponent(text.replaceAll('+', ' '));
  } catch {
    throw invalid(name, 'Percent-encode parameters as UTF-8; a percent sign itself is %25.');
  }
}

function withoutFragment(query: string): string {
  const hash = query.indexOf('#');
  return hash === -1 ? query : query.slice(0, hash);
}

function invalid(name: string, detail: string): Problem {
  const code: ProblemCode = name === 'level' ? 'INVALID_LEVEL' : 'INVALID_PARAMETER';
  return new Problem(code, detail);
}
