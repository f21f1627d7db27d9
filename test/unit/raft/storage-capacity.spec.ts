import { describe, expect, it } from '@jest/globals';
import { decodeText } from '../../../src/shared/lib/bytes.js';
import { leadingNode } from '../../support/consensus/leading-node.js';
import { durableState, members, message } from '../../support/raft/raft-builders.js';
import type { TestNode } from '../../support/raft/raft-node.js';

const mayUseReserve = (command: Uint8Array): boolean => decodeText(command).startsWith('delete');

/** The leader a of a, b and c, its opening entry committed. */
function leader(): TestNode {
  const node = leadingNode({ config: { mayUseReserve }, durable: durableState({ configuration: members('a b c') }) });
  node.step(message('b->a', 1, 'appendEntriesResponse', { matchIndex: 1 }));
  node.proposalOutcomes = [];
  return node;
}

function outcomes(node: TestNode, ...texts: readonly string[]): string[] {
  node.propose(...texts);
  return node.proposalOutcomes.splice(0).map((outcome) => (outcome.kind === 'refused' ? outcome.reason : outcome.kind));
}

function recordStorage(node: TestNode, isFull: boolean): void {
  node.input((core) => {
    core.recordStorage(isFull);
  });
}

describe('with little storage free', () => {
  it('a leader takes what frees space and refuses the rest, until there is room again', () => {
    const node = leader();
    recordStorage(node, true);
    expect(outcomes(node, 'put', 'delete', 'put')).toEqual(['storageFull', 'accepted', 'storageFull']);
    recordStorage(node, false);
    expect(outcomes(node, 'put')).toEqual(['accepted']);
  });

  it('a leader refuses when the voters with room are no quorum', () => {
    const node = leader();
    node.step(message('b->a', 1, 'heartbeatResponse', { storageFull: true }));
    expect(outcomes(node, 'put')).toEqual(['accepted']);
    node.step(message('c->a', 1, 'heartbeatResponse', { storageFull: true }));
    expect(outcomes(node, 'put', 'delete')).toEqual(['storageFull', 'accepted']);
    node.step(message('c->a', 1, 'heartbeatResponse'));
    expect(outcomes(node, 'put')).toEqual(['accepted']);
  });

  it('a leader still changes the members', () => {
    const node = leader();
    recordStorage(node, true);
    node.change({ kind: 'remove', id: 'c' });
    expect(node.proposalOutcomes).toMatchObject([{ kind: 'accepted' }]);
  });

  it('a follower says so in its answers to heartbeats', () => {
    const node = leader();
    node.step(message('b->a', 2, 'heartbeat', { round: 1 }));
    node.takeMessages();
    recordStorage(node, true);
    node.step(message('b->a', 2, 'heartbeat', { round: 2 }));
    expect(node.says()).toEqual(['a->b HeartbeatResponse term=2 round=2 durable=1 storageFull']);
  });

  it('the node that forwarded a proposal gets the refusal', () => {
    const node = leader();
    recordStorage(node, true);
    node.step(
      message('b->a', 1, 'propose', { proposals: [{ id: { origin: 'b1.1', sequence: 1 }, data: new Uint8Array() }] }),
    );
    expect(node.says().at(-1)).toContain('storageFull');
  });
});

describe('with a full log', () => {
  it('a leader takes urgent commands alone, in a sixteenth more', () => {
    const isUrgent = (command: Uint8Array): boolean => decodeText(command).startsWith('renew');
    const node = leadingNode({ config: { isUrgent, logBytesMax: 1600 } });
    node.proposalOutcomes = [];
    const long = (text: string, length: number): string => text.padEnd(length);
    const { bytes } = node.core.state.log;
    expect(outcomes(node, long('put', 1600 - bytes))).toEqual(['accepted']);
    expect(outcomes(node, 'put', 'renew')).toEqual(['overloaded', 'accepted']);
    expect(outcomes(node, long('renew', 100), long('renew', 1))).toEqual(['overloaded', 'accepted']);
  });

  const startsWith =
    (...words: string[]) =>
    (command: Uint8Array) =>
      words.some((word) => decodeText(command).startsWith(word));
  const config = {
    isUrgent: startsWith('renew', 'revocation'),
    remedyOf: (command: Uint8Array) =>
      (['purge', 'revocation'] as const).find((kind) => decodeText(command) === kind) ?? null,
    mayUseReserve: startsWith('renew', 'revocation', 'delete', 'purge'),
    logBytesMax: 16_000,
  };

  it('each remedy has room that the commands before it cannot use up', () => {
    const node = leadingNode({ config });
    node.proposalOutcomes = [];
    /** @returns Whether any was accepted before the first refusal. */
    const exhaust = (text: string): boolean =>
      outcomes(node, ...Array.from({ length: 500 }, () => text))[0] === 'accepted';
    expect(['put', 'purge', 'renew'].map(exhaust)).toEqual([true, false, true]);
    recordStorage(node, true);
    expect(outcomes(node, 'put', 'renew', 'delete')).toEqual(['storageFull', 'overloaded', 'overloaded']);
    expect(['purge', 'purge', 'revocation', 'revocation'].map(exhaust)).toEqual([true, false, true, false]);
    expect(node.state.log.bytes).toBeLessThan((16_000 * 9) / 8 + 100);
  });

  it('a leader with an empty log takes only remedies once the logs of its full followers have no other room', () => {
    const node = leadingNode({ config, durable: durableState({ configuration: members('a b c') }) });
    const report = (from: string, ...rounds: number[]): void => {
      node.step(...rounds.map((round) => message(`${from}->a`, 1, 'heartbeatResponse', { round, storageFull: true })));
    };
    report('b', 0, 1);
    report('c', 1);
    expect(outcomes(node, 'renew', 'delete')).toEqual(['accepted', 'accepted']);
    report('c', 0, 1);
    expect(outcomes(node, 'renew', 'delete')).toEqual(['overloaded', 'overloaded']);
    expect(outcomes(node, 'purge', 'revocation')).toEqual(['accepted', 'accepted']);
  });
});
