import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { Logger } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import type { TestingModule } from '@nestjs/testing';
import type { Settings } from '../../../src/platform/config/table/settings.js';
import type { RaftService } from '../../../src/consensus/raft.service.js';
import type { Exclusion } from '../../../src/consensus/reports/raft-status.js';
import { LifecycleModule } from '../../../src/platform/lifecycle/lifecycle.module.js';
import { NodeLifecycle } from '../../../src/platform/lifecycle/node-lifecycle.js';
import { TaskRunner } from '../../../src/platform/lifecycle/task-runner.js';
import { AllowedAddresses } from '../../../src/platform/network/allowed-addresses.js';
import { Configuration } from '../../../src/raft/index.js';
import type { Member } from '../../../src/raft/index.js';
import { MemberClient } from '../../../src/cluster/client/member-client.js';
import type { MembersFile } from '../../../src/cluster/removal/members-file.js';
import { MembershipMonitor } from '../../../src/cluster/removal/membership-monitor.js';

/** Also the timeout of each request to a member. */
const electionTimeoutMs = 60_000;

/** Shortens the interval alone, to 10 ms. */
class FrequentMonitor extends MembershipMonitor {
  override get intervalMs(): number {
    return (5 * super.intervalMs) / electionTimeoutMs;
  }
}

let leader: Server;
let app: TestingModule;
/** What the leader knows of the instance that has the id of this node. */
let instanceAtLeader: string;
let questions: number;
let isMembershipConfirmed: boolean;
/** What this node says of itself. */
let status: { leaderId: string | null; exclusion: Exclusion | null; configuration: Configuration };
/** Called for every exclusion that is noted, null for its end. */
let onNote: (exclusion: Exclusion | null) => void;

function member(id: string, instanceId: string, httpAddr = `${id}.test:1`): Member {
  return { id, instanceId, httpAddr, raftAddr: `${id}.test:2`, role: 'voter', promote: true };
}

function noted(): Promise<Exclusion | null> {
  return new Promise((resolve) => {
    onNote = resolve;
  });
}

async function asked(count: number): Promise<void> {
  for (const until = questions + count; questions < until;) {
    await once(leader, 'request');
  }
}

beforeEach(async () => {
  Logger.overrideLogger(false);
  questions = 0;
  isMembershipConfirmed = false;
  instanceAtLeader = 'own';
  onNote = () => undefined;
  leader = createServer((_request, response) => {
    questions += 1;
    const members = [member('n1', 'first'), member('n2', instanceAtLeader)];
    const view = { clusterId: 'c', leaderId: 'n1', commitIndex: 9, configurationIndex: 7, members };
    response.end(JSON.stringify(view));
  });
  leader.listen(0, '127.0.0.1');
  await once(leader, 'listening');
  const bound = leader.address();
  const address = `127.0.0.1:${typeof bound === 'object' ? (bound?.port ?? 0) : 0}`;
  const configuration = new Configuration([member('n1', 'first', address), member('n2', 'own')]);
  status = { leaderId: 'n1', exclusion: null, configuration };
  const raft = {
    status: () => ({
      ...{ phase: 'running', clusterId: 'c', nodeId: 'n2', instanceId: 'own', configurationIndex: 3 },
      ...status,
      isMembershipConfirmed,
    }),
    confirmMembership: () => {
      isMembershipConfirmed = true;
    },
    recordExclusion: (exclusion: Exclusion | null) => {
      status.exclusion = exclusion;
      onNote(exclusion);
    },
  };
  const file = { hasPlace: false, hasNoPlaceFor: () => false };
  const options = { electionTimeoutMs, join: [], haddr: 'n2.test:1' };
  const useFactory = (lifecycle: NodeLifecycle) =>
    new FrequentMonitor(
      raft as unknown as RaftService,
      file as unknown as MembersFile,
      options as unknown as Settings,
      MemberClient.plain,
      lifecycle,
      new AllowedAddresses({ acceptNetworks: [], join: [] }),
    );
  const providers = [{ provide: MembershipMonitor, inject: [NodeLifecycle], useFactory }];
  app = await Test.createTestingModule({ imports: [LifecycleModule], providers }).compile();
});

afterEach(async () => {
  await app.close();
  Logger.overrideLogger(true);
  leader.closeAllConnections();
  leader.close();
  await once(leader, 'close');
});

test('a replaced instance that starts on its old data finds out although it hears the leader', async () => {
  instanceAtLeader = 'successor';
  const found = noted();
  await app.get(TaskRunner).start('member');
  expect(await found).toBe('replaced');
});

test('so does one that is replaced while it runs and hears the leader on', async () => {
  await app.get(TaskRunner).start('member');
  await asked(1);
  instanceAtLeader = 'successor';
  expect(await noted()).toBe('replaced');
});

test('to hear a leader takes nothing back, the word of a member does', async () => {
  instanceAtLeader = 'successor';
  const found = noted();
  await app.get(TaskRunner).start('member');
  await found;
  await asked(3);
  expect(status.exclusion).toBe('replaced');
  const back = noted();
  instanceAtLeader = 'own';
  expect(await back).toBeNull();
});

test('whoever leads is a member and asks nobody', async () => {
  status = { ...status, leaderId: 'n2', exclusion: 'removed' };
  const back = noted();
  await app.get(TaskRunner).start('member');
  expect(await back).toBeNull();
  expect(questions).toBe(0);
});

test('only the leader confirms the membership', async () => {
  status = { ...status, leaderId: null, exclusion: 'removed' };
  const back = noted();
  await app.get(TaskRunner).start('member');
  await back;
  expect(isMembershipConfirmed).toBe(false);

  status = { ...status, leaderId: 'n1' };
  for (let looks = 0; looks < 1000 && !isMembershipConfirmed; looks += 1) {
    await asked(1);
  }
  expect(isMembershipConfirmed).toBe(true);
});

test.each([
  ['own', null],
  ['successor', 'replaced'],
])(
  'a node that has just joined asks the leader, which lists %s, instead of a follower that lags',
  async (instance, exclusion) => {
    instanceAtLeader = instance;
    const members = [status.configuration.member('n1')];
    const view = { clusterId: 'c', nodeId: 'n3', leaderId: 'n1', commitIndex: 3, configurationIndex: 3, members };
    const follower = createServer((_request, response) => response.end(JSON.stringify(view)));
    await once(follower.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(follower.address() as { port: number }).port}`;
    status = {
      leaderId: null,
      exclusion: 'leftBehind',
      configuration: new Configuration([member('n3', 'third', address)]),
    };
    const found = noted().finally(() => follower.close());
    await app.get(TaskRunner).start('member');
    expect(await found).toBe(exclusion);
  },
);
