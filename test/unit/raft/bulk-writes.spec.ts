import { describe, expect, it } from '@jest/globals';
import { decodeText, encodeText } from '../../../src/shared/lib/bytes.js';
import { leadingNode } from '../../support/consensus/leading-node.js';
import { command, durableState, electionTicks, members, message } from '../../support/raft/raft-builders.js';
import { TestNode } from '../../support/raft/raft-node.js';

const config = {
  bulkCostOf: (data: Uint8Array) => ({ some: 20, bulk: 1000, wide: 4000 })[decodeText(data).slice(0, 4)] ?? 0,
  unappliedCostMax: 2000,
  logBytesMax: 4000,
};

/** The leader a of a, b and c with the learner d, its opening entry committed. */
function leader(): TestNode {
  const node = leadingNode({ config, durable: durableState({ configuration: members('a b c', 'd') }) });
  acknowledge(node);
  return node;
}

function acknowledge(node: TestNode, from = 'b'): void {
  node.step(message(`${from}->a`, 1, 'appendEntriesResponse', { matchIndex: node.state.log.lastIndex }));
}

/** The outcomes since the last call, as `sequence outcome`. */
function outcomes(node: TestNode): string[] {
  return node.proposalOutcomes
    .splice(0)
    .map((outcome) => `${outcome.sequence} ${outcome.kind === 'refused' ? outcome.reason : outcome.kind}`);
}

function answerHeartbeat(node: TestNode, from: string, isBusy: boolean): void {
  for (const round of [...(isBusy ? [0] : []), node.state.round]) {
    node.step(message(`${from}->a`, 1, 'heartbeatResponse', { round, durableIndex: node.state.log.lastIndex }));
  }
}

describe('a leader', () => {
  it('holds bulk writes back until it has applied the earlier ones, and lets small ones pass', () => {
    const node = leader();
    node.propose('bulk', 'bulk', 'bulk');
    node.propose('small');
    expect(outcomes(node)).toEqual(['1 accepted', '2 accepted', '4 accepted']);
    acknowledge(node);
    expect(outcomes(node)).toEqual(['3 accepted']);
  });

  it('holds them back until the voters that keep up have stored the earlier ones, but not for a learner', () => {
    const node = leader();
    acknowledge(node, 'c');
    acknowledge(node, 'd');
    node.propose('bulk', 'bulk', 'bulk');
    acknowledge(node);
    node.propose('small');
    expect(outcomes(node)).toEqual(['1 accepted', '2 accepted', '4 accepted']);
    acknowledge(node, 'c');
    expect(outcomes(node)).toEqual(['3 accepted']);
  });

  it('waits one election timeout for a voter that stores nothing, and again only once it has caught up', () => {
    const node = leader();
    const acceptedOfThree = () => {
      node.propose('bulk', 'bulk', 'bulk');
      acknowledge(node);
      acknowledge(node);
      return outcomes(node).filter((outcome) => outcome.endsWith('accepted')).length;
    };
    acknowledge(node, 'c');
    expect(acceptedOfThree()).toBe(2);
    node.tick(electionTicks - 1);
    expect(outcomes(node)).toEqual([]);
    node.tick(1);
    expect(outcomes(node)).toEqual(['3 accepted']);
    expect(acceptedOfThree()).toBe(3);
    acknowledge(node, 'c');
    expect(acceptedOfThree()).toBe(2);
  });

  it('lets a write of moderate size pass a pause, at a bounded rate', () => {
    const node = leader();
    node.propose('wide', 'bulk', 'some', 'some');
    expect(outcomes(node)).toEqual(['1 accepted']);
    node.tick(electionTicks - 1);
    expect(outcomes(node)).toEqual(['3 accepted']);
  });

  it('appends an entry that exceeds its window, and the next one as soon as that is applied', () => {
    const node = leader();
    node.propose('wide', 'bulk');
    node.tick(4);
    expect(outcomes(node)).toEqual(['1 accepted']);
    acknowledge(node);
    expect(outcomes(node)).toEqual(['2 accepted']);
  });

  it('holds no more than half of its log in memory', () => {
    const node = leader();
    node.propose('wide', ...Array.from({ length: 3 }, () => 'bulk'.padEnd(1000)));
    expect(outcomes(node)).toEqual(['1 accepted', '2 overloaded']);
  });

  it('keeps the last quarter of its log for small writes', () => {
    const node = leader();
    node.propose('small'.padEnd(3000));
    acknowledge(node);
    node.propose('bulk', 'small');
    expect(outcomes(node)).toEqual(['1 accepted', '3 accepted']);
    node.takeSnapshot();
    node.compact(2);
    expect(outcomes(node)).toEqual(['2 accepted']);
  });

  it('pauses them while a voter asks for it, but not for a learner', () => {
    const node = leader();
    answerHeartbeat(node, 'd', true);
    node.propose('bulk');
    answerHeartbeat(node, 'c', true);
    node.propose('bulk', 'small');
    answerHeartbeat(node, 'c', true);
    expect(outcomes(node)).toEqual(['1 accepted', '3 accepted']);
    answerHeartbeat(node, 'c', false);
    expect(outcomes(node)).toEqual(['2 accepted']);
  });

  it.each([
    ['falls silent', 1, false],
    ['never recovers', 30, true],
  ])('stops waiting for a voter that %s', (_, timeouts, keepsAsking) => {
    const node = leader();
    answerHeartbeat(node, 'c', true);
    const tick = (): void => {
      node.tick();
      answerHeartbeat(node, 'b', false);
      if (keepsAsking) {
        answerHeartbeat(node, 'c', true);
      }
    };
    Array.from({ length: timeouts * electionTicks - 1 }).forEach(tick);
    node.propose('bulk');
    expect(outcomes(node)).toEqual([]);
    tick();
    expect(outcomes(node)).toEqual(['1 accepted']);
  });

  it('returns a write that it has held for an election timeout, and never appends it', () => {
    const node = leader();
    node.propose('bulk', 'bulk', 'bulk');
    for (let tick = 0; tick < electionTicks; tick += 1) {
      node.tick();
      answerHeartbeat(node, 'b', false);
    }
    acknowledge(node);
    expect(outcomes(node)).toEqual(['1 accepted', '2 accepted', '3 notReady']);
    expect(node.state.log.lastIndex).toBe(3);
  });

  it('returns the held writes when it loses its leadership', () => {
    const node = leader();
    node.propose('bulk', 'bulk', 'bulk');
    node.step(message('b->a', 2, 'heartbeat'));
    expect(outcomes(node).at(-1)).toBe('3 notLeader');
  });

  it('holds a forwarded write once, however often it arrives, and tells its sender the index', () => {
    const node = leader();
    node.propose('bulk', 'bulk');
    const proposals = [{ id: { origin: 'c1.1', sequence: 1 }, data: encodeText('bulk') }];
    const responses = () => node.takeMessages().filter(({ type }) => type === 'proposeResponse');
    node.step(message('c->a', 1, 'propose', { proposals }), message('c->a', 1, 'propose', { proposals }));
    expect(responses()).toEqual([]);
    acknowledge(node);
    expect(responses()).toMatchObject([{ to: 'c', origin: 'c1.1', accepted: [{ sequence: 1, index: 4 }] }]);
  });

  it('refuses the held writes as soon as its disk is full', () => {
    const node = leader();
    node.propose('bulk', 'bulk', 'bulk');
    node.input((core) => {
      core.recordStorage(true);
    });
    expect(outcomes(node).at(-1)).toBe('3 storageFull');
  });
});

describe('a follower asks for a pause', () => {
  function follower(text: string): TestNode {
    const node = new TestNode('b', {
      config,
      isManual: true,
      durable: durableState({ configuration: members('a b c') }),
    });
    node.step(message('a->b', 1, 'appendEntries', { entries: [command(1, 1, text)], leaderCommit: 1 }));
    return node;
  }

  function asks(node: TestNode): boolean {
    node.takeMessages();
    node.step(message('a->b', 1, 'heartbeat', { round: 1, leaderCommit: 1 }));
    const rounds = node.takeMessages().flatMap((each) => (each.type === 'heartbeatResponse' ? [each.round] : []));
    expect(rounds.at(-1)).toBe(1);
    return rounds[0] === 0;
  }

  it('while it has not applied what was committed a heartbeat ago', () => {
    const node = follower('bulk');
    expect(asks(node)).toBe(false);
    node.tick(node.state.config.heartbeatIntervalTicks);
    expect(asks(node)).toBe(true);
    node.settle();
    expect(asks(node)).toBe(false);
  });

  it('while three quarters of its log are used, unless its disk is full', () => {
    const node = follower('bulk'.padEnd(3000));
    node.settle();
    expect(asks(node)).toBe(true);
    node.input((core) => {
      core.recordStorage(true);
    });
    expect(asks(node)).toBe(false);
  });

  it('with a full disk, once only remedies fit into its log', () => {
    const node = follower('bulk'.padEnd(4300));
    node.input((core) => {
      core.recordStorage(true);
    });
    expect(asks(node)).toBe(true);
  });
});
