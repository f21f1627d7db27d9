import { describe, expect, it } from '@jest/globals';
import { gatewayOver } from '../../../test/support/gateway.js';
import { KeyValueStore } from '../../state-machine/index.js';

const raft = {
  proposeOwn: (data: Uint8Array): Promise<unknown> =>
    Promise.resolve(new KeyValueStore().apply({ index: 1, timeMs: 0, data })),
};
const options = { timeoutMs: 1000 };

describe('the result of a command', () => {
  const command = { kind: 'lease', step: 'revoke', id: 7 } as const;
  const others = { deleted: () => 'revoked', unauthenticated: () => 'refused', forbidden: () => 'refused' };

  it('goes to its handler', async () => {
    expect(
      await gatewayOver(raft).proposeOwn({ command }, options, { ...others, leaseNotFound: () => 'unknown' }),
    ).toBe('unknown');
  });

  it('cannot be left without a handler', async () => {
    // @ts-expect-error `leaseNotFound` has no handler.
    await expect(gatewayOver(raft).proposeOwn({ command }, options, others)).rejects.toThrow('leaseNotFound');
  });

  it('is an error if the command is malformed', async () => {
    const own = { command: { kind: 'rights', step: 'root', digest: 'no digest', replaces: false } } as const;
    await expect(gatewayOver(raft).proposeOwn(own, options, { noted: () => 'done' })).rejects.toThrow('malformed');
  });
});
