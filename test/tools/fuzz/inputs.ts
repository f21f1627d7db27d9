import type { Random } from '../../../src/shared/lib/random.js';
import { valueDepthMax } from '../../../src/shared/rules/limits.js';
import { keyBytesMax } from '../../../src/shared/rules/keys.js';
import { pick, spread } from '../../support/draw.js';
import { oddKeys } from '../../support/state-machine/commands.js';
import { randomFile } from '../../support/files.js';

const scalars = [
  '1',
  '-9007199254740991',
  '-0.0e+999',
  'null',
  'true',
  '""',
  '"é€😀"',
  '"\\ud83d\\ude00\\u0000"',
  '{ "€€" :\n["ü", 2.50]}',
];

/** Draws the parts of requests. Most are valid, and many are at a limit or just beyond it. */
export class Inputs {
  /** What responses have named so far, the latest last. */
  readonly leases: string[] = ['1fffffffffffff'];
  readonly tokens: string[] = ['unknown.secret'];
  readonly fences: { readonly lock: string; readonly fence: number }[] = [{ lock: 'a', fence: 0 }];
  storeRevision = 0;

  constructor(
    readonly random: Random,
    readonly limits: { readonly valueBytesMax: number; readonly bodyBytesMax: number },
  ) {}

  oneOf<const Item>(items: readonly Item[]): Item {
    return pick(this.random, items);
  }

  recent<Item>(items: readonly Item[]): Item {
    return this.oneOf(items.slice(this.random.chance(0.6) ? -1 : -4));
  }

  /** The members with this probability, otherwise none. */
  maybe<Members extends object>(probability: number, members: Members): Partial<Members> {
    return this.random.chance(probability) ? members : {};
  }

  /** From 1 to one above `limit`. */
  size(limit: number): number {
    const { random } = this;
    return random.chance(0.5) ? spread(random, { from: 1, to: limit }) : limit + this.oneOf([-1, 0, 0, 0, 1]);
  }

  key(): string {
    const draw = this.random.fraction();
    if (draw < 0.1) {
      // The key of a lock's holder, or of a later one.
      return `${this.recent(this.fences).lock}/${this.recent(this.leases)}`;
    }
    if (draw < 0.2) {
      return repeated(this.oneOf(['k', '/', '"', '\u0001', '\uffff', '\u{10ffff}']), this.size(keyBytesMax));
    }
    return this.oneOf(draw < 0.35 ? oddKeys : ['a', 'b', 'k/1', 'k/2']);
  }

  prefix(): string {
    return this.random.chance(0.5) ? this.oneOf(['', 'k', 'k/', 'a/']) : this.key();
  }

  lock(): string {
    return this.random.chance(0.8) ? this.oneOf(['a', 'b', 'a/b', '😀']) : 'l'.repeat(this.size(keyBytesMax - 15));
  }

  lease(): string {
    return this.rarely(['0', 'ffffffffffffff', 'x']) ?? this.recent(this.leases);
  }

  ttl(): string {
    return (
      this.rarely(['999ms', '366d', '1.0005s', '99999999d', `${'9'.repeat(400)}s`]) ?? this.oneOf(['1s', '1h', '365d'])
    );
  }

  /** As the member of an operation. */
  keepTtl(): { readonly keepTtl?: boolean } {
    return this.maybe(0.2, { keepTtl: true });
  }

  /** The members that give a key a lease or a time to live, if any. */
  lifetime(): { readonly lease?: string; readonly ttl?: string } {
    return this.oneOf([{}, { lease: this.lease() }, { lease: this.lease() }, { ttl: this.ttl() }]);
  }

  /** The members of an increment besides its key. */
  increment(): {
    readonly by?: number;
    readonly min?: number;
    readonly max?: number;
    readonly lease?: string;
    readonly ttl?: string;
  } {
    const widest = Number.MAX_SAFE_INTEGER;
    const amount = (): number => this.rarely([0.5, widest + 1, -1e300]) ?? this.oneOf([0, 1, 2, 9, 2 ** 32, widest]);
    const by = amount() * this.oneOf([1, -1]);
    const bounds = { ...this.maybe(0.3, { min: -amount() }), ...this.maybe(0.3, { max: amount() }) };
    return { ...this.maybe(0.7, { by }), ...bounds, ...this.lifetime() };
  }

  revision(): number {
    return (
      this.rarely([0, 2 ** 32, 2 ** 53 - 1, 2 ** 53]) ?? Math.max(0, this.storeRevision - this.oneOf([0, 1, 3, 20]))
    );
  }

  /** A JSON text: short, or long in one of several ways and often deeply nested too. */
  value(bytesMax: number = this.limits.valueBytesMax): string {
    if (this.random.chance(0.7)) {
      return this.oneOf(scalars);
    }
    const [open, close] = this.oneOf([
      ['[', ']'],
      ['{"":', '}'],
    ]);
    const depth = this.random.chance(0.5) ? 0 : this.size(valueDepthMax);
    const [head, unit, tail] = this.oneOf([
      ['"', this.oneOf(['x', '\\\\', '\\u0041', '😀']), '"'],
      ['1', '0', ''],
      ['[', this.oneOf(['0,', ' ', '\n', '"\\n",', '{},']), '0]'],
      ['{', '"a":1,', '"a":1}'],
    ]);
    const [before, after] = [open.repeat(depth) + head, tail + close.repeat(depth)];
    return before + repeated(unit, this.size(bytesMax) - before.length - after.length) + after;
  }

  /** The body of a raw write: short, or near the limit by its length or by its escapes. */
  file(bytesMax: number = this.limits.valueBytesMax): Buffer {
    if (this.random.chance(0.7)) {
      return this.oneOf([Buffer.alloc(0), Buffer.of(0xff), randomFile(this.random, 64)]);
    }
    const [fill, escapedLength] = this.oneOf([
      ['x', 1],
      ['"', 2],
      ['\0', 6],
      [0xff, 1],
    ]);
    return Buffer.alloc(Math.floor(this.size(bytesMax) / this.oneOf([1, escapedLength])), fill);
  }

  /** Adds a value to the members of a transaction's part: JSON, or bytes in base64. */
  withAnyValue(bytesMax: number): (members: object) => string {
    if (this.random.chance(0.75)) {
      const value = this.value(bytesMax);
      return (members) => withValue(members, value);
    }
    const value =
      this.rarely(['=', 'A', '€', 1]) ?? this.file(Math.max(2, bytesMax)).toString(this.oneOf(['base64', 'base64url']));
    return (members) => JSON.stringify({ ...members, value, encoding: 'base64' });
  }

  /** One of the items in a twentieth of the calls. */
  rarely<Item>(items: readonly Item[]): Item | undefined {
    return this.random.chance(0.05) ? this.oneOf(items) : undefined;
  }
}

/** A JSON object with a member `value` whose text stays as it is. */
export function withValue(members: object, value: string): string {
  return `${JSON.stringify(members).slice(0, -1)},"value":${value}}`;
}

function repeated(unit: string, bytes: number): string {
  return unit.repeat(Math.max(1, Math.floor(bytes / Buffer.byteLength(unit))));
}
