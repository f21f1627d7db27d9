import { expect, test } from '@jest/globals';
import { gatewayOver } from '../../support/gateway.js';
import type { RequestOptions } from '../../../src/consensus/raft.service.js';
import { Keepalives } from '../../../src/services/lease/keepalives.js';

test.each([0, 1])(
  'keepalives in one entry keep their own timeouts, with the short one at position %d',
  async (short) => {
    const timeouts: number[] = [];
    let apply: (result: unknown) => void = () => undefined;
    const proposeOwn = (_data: Uint8Array, { timeoutMs }: RequestOptions) => {
      timeouts.push(timeoutMs);
      return new Promise((resolve) => (apply = resolve));
    };
    const keepalives = new Keepalives(gatewayOver({ proposeOwn }), null);
    const renewals = [0, 1].map((at) => keepalives.renew(at + 1, { timeoutMs: at === short ? 1 : 60_000 }));

    await expect(renewals[short]).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' });
    apply({ kind: 'keptAlive', ttlsMs: [5000, 5000] });
    expect(await renewals[1 - short]).toBe(5000);
    expect(timeouts).toEqual([60_000]);
  },
);
