import { encodeText } from '../../../src/shared/lib/bytes.js';
import { Random } from '../../../src/shared/lib/random.js';
import type { Command } from '../../../src/state-machine/index.js';

/** Commands on thousands of keys with leases, expiries and locks, and on a history that some of them overflow. */
export function* largeCommands(seed: number, count: number): Generator<Command, void> {
  const random = new Random(seed);
  const below = (until: number): number => random.between({ from: 0, until });
  const prefix = (): string =>
    below(64)
      .toString(4)
      .slice(0, 1 + below(2));
  const lease = (): number => 1 + below(4);
  const place = (): { name: string; lease: number } => ({ name: `${below(3)}lock`, lease: 1 + below(8) });
  const put = (): Command => {
    const value = encodeText(`"${'x'.repeat(below(1500))}"`);
    const keys = new Set(Array.from({ length: below(4) === 0 ? 2500 : 20 }, () => below(8192).toString(4)));
    const lifetime = [undefined, { lease: lease() }, { ttlMs: 1000 + 500 * below(20) }][below(3)];
    return {
      kind: 'put',
      entries: [...keys].map((key) => ({ key, value })),
      condition: null,
      ...(lifetime && { lifetime }),
    };
  };
  const acquire = (): Command => {
    const value = encodeText(String(below(3)));
    return { kind: 'lock', step: 'acquire', ...place(), ttlMs: 4000 * below(3), value, waits: true, asker: below(2) };
  };
  const list = { op: 'list', prefix: '', limit: 50, keysOnly: true } as const;
  const makers: readonly (() => Command)[] = [
    ...[put, put, put, put, acquire, acquire, acquire],
    (): Command => ({ kind: 'deletePrefix', prefix: prefix() }),
    (): Command => ({
      kind: 'transaction',
      if: [],
      then: [
        { op: 'deletePrefix', prefix: prefix() },
        { ...list, after: prefix() },
      ],
      else: [],
    }),
    (): Command => ({ kind: 'lease', step: 'grant', id: lease(), ttlMs: 15_000 }),
    (): Command => ({ kind: 'lease', step: 'revoke', id: lease() }),
    (): Command => ({ kind: 'lease', step: 'expire' }),
    (): Command => ({ kind: 'lock', step: 'renew', places: [place(), place(), place()] }),
    (): Command => ({ kind: 'lock', step: 'leave', ...place(), asker: below(2) }),
    (): Command => ({ kind: 'history', bytesMax: below(5) ** 3 * 50_000, sinceRevision: below(count), epochMs: 1 }),
  ];
  for (let made = 0; made < count; made += 1) {
    yield (makers[below(makers.length)] ?? put)();
  }
}
