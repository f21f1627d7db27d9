import { describe, expect, it } from '@jest/globals';
import type { Message } from '../../../src/raft/index.js';
import { electionTicks, member, members } from '../../support/raft/raft-builders.js';
import { RaftCluster } from '../../support/raft/raft-cluster.js';
import type { RaftClusterOptions } from '../../support/raft/raft-cluster.js';

const heartbeatTicks = 2;

function ledByA(ids = 'a b c', options: RaftClusterOptions = {}): RaftCluster {
  const cluster = new RaftCluster(ids.split(' '), options);
  cluster.elect('a');
  cluster.run(electionTicks);
  return cluster;
}

function refuse(cluster: RaftCluster, ids: string, peerId = 'a'): void {
  for (const id of ids.split(' ')) {
    cluster.node(id).input((core) => {
      core.connectionRefused(peerId);
    });
  }
}

describe('a crashed leader that refuses connections', () => {
  it('is replaced without any time passing', () => {
    const cluster = ledByA();
    cluster.crash('a');
    refuse(cluster, 'b c');
    cluster.stabilize();
    expect(cluster.leaders).toEqual(['b']);
    expect(cluster.node('b').state.roleReason).toBe('leaderRefused');
  });

  it('is replaced by the second voter if the log of the first is shorter', () => {
    const cluster = ledByA();
    cluster.cutLink('a>b');
    cluster.node('a').propose('x=1');
    cluster.stabilize();
    cluster.crash('a');
    refuse(cluster, 'b c');
    expect(cluster.node('c').core.idleTicks).toBeLessThan(heartbeatTicks);
    cluster.run(heartbeatTicks);
    expect(cluster.leaders).toEqual(['c']);
  });

  it('is replaced soon after one election timeout if the other voter sees no refusal', () => {
    const cluster = ledByA();
    cluster.crash('a');
    refuse(cluster, 'b');
    cluster.run(electionTicks + heartbeatTicks);
    expect(cluster.leaders).toEqual(['b']);
  });

  it('is forgotten by a learner, which does not campaign', () => {
    const cluster = ledByA('a b c d', {
      configuration: members('a b c').with(member('d', { role: 'learner', promote: false })),
    });
    refuse(cluster, 'd');
    cluster.node('d').tick(electionTicks);
    expect(cluster.node('d').state).toMatchObject({ role: 'follower', leaderId: null });
  });

  it('causes early pre-votes for two election timeouts', () => {
    const cluster = ledByA();
    refuse(cluster, 'b');
    const ticks = Array.from({ length: 3 * electionTicks }, (_, position) => position + 1);
    expect(ticks.filter(() => cluster.node('b').tick().messages.length > 0)).toEqual([6, 12, 18]);
  });

  it('causes one election while the disk of the candidate is slow', () => {
    const cluster = ledByA();
    const [b, c] = [cluster.node('b'), cluster.node('c')];
    cluster.crash('a');
    b.isManual = true;
    refuse(cluster, 'b c');
    cluster.deliver();
    cluster.deliver();
    b.tick(electionTicks - 1);
    c.tick(electionTicks - 1);
    expect([b.state.role, c.state.role]).toEqual(['candidate', 'follower']);
  });

  const timings = [1, 3, 4].flatMap((delay) => [0, 1, 2, 3, 4, 5, 6].map((late) => [delay, late] as const));

  it.each(timings)('causes one election if messages take %i ticks and c is refused %i ticks after b', (delay, late) => {
    const cluster = ledByA();
    const term = cluster.node('a').state.currentTerm;
    const sent: Message[][] = [];
    cluster.crash('a');
    for (let tick = 0; tick <= 4 * heartbeatTicks + 4 * delay; tick += 1) {
      sent[tick - delay]?.forEach((message) => {
        cluster.node(message.to).step(message);
      });
      refuse(cluster, tick < late ? 'b' : 'b c');
      sent.push(cluster.take());
      cluster.nodes.forEach((node) => node.tick());
    }
    expect(cluster.leaders.map((id) => cluster.node(id).state.currentTerm)).toEqual([term + 1]);
  });
});

describe('a live leader', () => {
  it.each([
    ['a b c', 'b'],
    ['a b c d e', 'b c'],
  ])('of %s stays while a firewall refuses %s', (ids, refused) => {
    const cluster = ledByA(ids);
    const { currentTerm } = cluster.node('a').state;
    cluster.cutLink(...refused.split(' ').flatMap((id) => [`a>${id}`, `${id}>a`]));
    refuse(cluster, refused);
    cluster.run(electionTicks);
    cluster.heal();
    cluster.run(heartbeatTicks + 1);
    expect(cluster.node('b').state).toMatchObject({ leaderId: 'a', currentTerm, earlyCampaign: null });
  });

  it('is kept when another follower refuses', () => {
    const cluster = ledByA();
    refuse(cluster, 'b', 'c');
    expect(cluster.node('b').state.leaderId).toBe('a');
  });

  it.each(['preVote', 'checkQuorum'])('is kept in spite of a refusal if %s is off', (name) => {
    const cluster = ledByA('a b c', { config: { [name]: false } });
    refuse(cluster, 'b');
    expect(cluster.node('b').state.leaderId).toBe('a');
  });
});
