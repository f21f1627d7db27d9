import { expect, jest, it } from '@jest/globals';
import { LoopCluster } from '../../../test/support/consensus/loop-cluster.js';
import { members } from '../../../test/support/raft/raft-builders.js';
import { Steps } from '../../shared/lib/steps.js';

// The leader takes a number that is lower than one it has seen for a copy that came late, and says nothing.
it('a follower hands on a change of the members and a later write in the same turn, and both are carried out', () => {
  const cluster = new LoopCluster(members('a b c', 'd'), 1000);
  cluster.elect('a');
  const follower = cluster.node('b');
  let outcome: unknown = 'none';
  const caller = {
    resolve: () => (outcome = 'resolved'),
    reject: (error: unknown) => (outcome = error),
  };
  follower.loop.proposals.add({ kind: 'change', change: { kind: 'remove', id: 'd' } }, caller, Infinity);
  follower.propose('after');
  cluster.deliver();
  expect(outcome).toBe('resolved');
  expect(follower.loop.proposals.size).toBe(0);
  expect(follower.core.state.configuration.member('d')).toBeUndefined();
});

it('slow entries are applied one step per turn, and count as applied only after their last step', () => {
  const node = new LoopCluster(members('a'), 1000).elect('a');
  const { stateMachine, effects, loop, core } = node;
  jest.spyOn(stateMachine, 'begin').mockImplementation((command) => {
    function* steps(): Generator<void, unknown> {
      const result = stateMachine.apply(command);
      yield;
      return result;
    }
    return new Steps(steps());
  });
  jest.spyOn(effects, 'applyMoreSoon').mockReturnValue();
  effects.isApplyingSlow = true;
  node.propose('p', 'q');
  const turns = Array.from({ length: 4 }, () => {
    // Other inputs do not end the pause.
    node.tick();
    const seen = [stateMachine.texts.length, core.state.applyingIndex, loop.digest.checksum, loop.proposals.size];
    node.take({ type: 'applied', index: core.state.applyingIndex });
    return seen;
  });
  expect(turns).toEqual([
    [1, 1, '', 2],
    [1, 2, '2=p', 1],
    [2, 2, '2=p', 1],
    [2, 3, '2=p 3=q', 0],
  ]);
});
