import { expect, jest, test } from '@jest/globals';
import { SingleNodeRaft } from '../../../test/support/consensus/single-node-raft.js';
import { member } from '../../../test/support/raft/raft-builders.js';
import type { Settings } from '../../platform/config/table/settings.js';
import type { RaftService } from '../../consensus/raft.service.js';
import { KeyValueStore } from '../../state-machine/index.js';
import type { MemberClient } from '../client/member-client.js';
import { RecoveryStatusService } from './recovery-status.service.js';

test('an aborted survey aborts its requests, and rejects instead of reporting a lost quorum', async () => {
  const raft = new SingleNodeRaft(member('n1'), new KeyValueStore());
  raft.configuration = raft.configuration.with(member('n2'));
  raft.leaderId = null;
  const status = jest.fn<MemberClient['status']>().mockResolvedValue(null);
  const settings = { electionTimeoutMs: 1000, membersFile: null } as Settings;
  const service = new RecoveryStatusService(raft as unknown as RaftService, settings, {
    status,
  } as unknown as MemberClient);
  const stop = new AbortController();
  expect(await service.view(stop.signal)).toMatchObject({ isQuorumLost: true });

  const view = service.view(stop.signal);
  stop.abort(new Error('stopped'));
  await expect(view).rejects.toThrow('stopped');
  expect(status.mock.lastCall?.[1].signal?.aborted).toBe(true);
});
