import { expect, it } from '@jest/globals';
import { PartialRevision } from '../../src/forwarding/partial-revision.js';

/** A caller has got `sent`, and another connection brings the pieces, of which the last ends the revision. */
function resumed(sent: string, ...pieces: string[]): string {
  const part = new PartialRevision();
  part.add(Buffer.from(sent), false);
  part.rewind();
  return pieces.map((piece, index) => part.add(Buffer.from(piece), index === pieces.length - 1)).join('');
}

it.each([[['abcdef\n']], [['a', 'bcd', 'ef\n']], [['abc', 'def\n']]])('drops what %j repeats', (pieces) => {
  expect(resumed('abc', ...pieces)).toBe('def\n');
});

it.each([[['abXdef\n']], [['X', 'bc', 'def\n']], [['a\n']], [['abc']]])('refuses to continue with %j', (pieces) => {
  expect(() => resumed('abc', ...pieces)).toThrow('did not continue');
});

it('can be abandoned between two events, but not within one', () => {
  const part = new PartialRevision();
  part.add(Buffer.from('whole\n'), false);
  part.abandon();
  expect(part.isEmpty).toBe(true);
  part.add(Buffer.from('ha'), false);
  expect(part.abandon.bind(part)).toThrow('did not continue');
});
