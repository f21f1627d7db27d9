import type { Dice } from '../kernel/dice.js';

/** Halves of an emoji, and characters that JSON escapes or that take several bytes. */
const pieces = ['\ud83d', '\udea7', '🚧', '\u0000', '"', '\\', '\n', 'é', '\uffff', 'failed '];

/** Anything that the work of a job might throw. */
export function drawThrown(dice: Dice): unknown {
  const text = Array.from({ length: dice.scale(1, 2000) }, () => dice.pick(pieces)).join('');
  const cyclic = new Error(text);
  cyclic.cause = cyclic;
  const unreadable = {
    get message(): never {
      throw new Error(text);
    },
  };
  return dice.pick<unknown>([
    new Error(text),
    new Error('', { cause: text }),
    new AggregateError([new Error(text)]),
    cyclic,
    text,
    { code: text, [text]: 1 },
    Object.create(null),
    unreadable,
    Symbol(text),
    10n,
    null,
    undefined,
  ]);
}
