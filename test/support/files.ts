import type { Random } from '../../src/shared/lib/random.js';
import { pick, spread } from './draw.js';

const textPieces = [
  'a',
  'key: 1',
  ' ',
  '\t',
  '\n',
  '\r\n',
  '\r',
  '"',
  '\\',
  '\\n',
  '\0',
  '\u001b',
  '\ufeff',
  '\u2028',
  'é',
  '😀',
];

/** Files that a tool loses if it treats them as text, as JSON or as lines. The last four have exactly `bytesMax`. */
export function oddFiles(bytesMax: number): Buffer[] {
  const texts = [
    '',
    '\n',
    'blue\n',
    'a\n\n',
    'a\r\nb\rc\n',
    '\ufeff',
    '\ufeff{"a": 1.0}',
    'null',
    '"quoted"',
    ' 12 ',
    '-----BEGIN\n',
  ];
  return [
    ...texts.map((text) => Buffer.from(text)),
    Buffer.from('\ufeffa: 1\r\n', 'utf16le'),
    Buffer.from('café\n', 'latin1'),
    Buffer.from('😀').subarray(0, 3),
    Buffer.from(Array.from({ length: 256 }, (_, byte) => byte)),
    ...['a', '\n', '\0', 0xff].map((fill) => Buffer.alloc(bytesMax, fill)),
  ];
}

/** Random bytes, or a random text in UTF-8 whose end may be cut. */
export function randomFile(random: Random, bytesMax: number): Buffer {
  const length = spread(random, { from: 1, to: bytesMax });
  if (random.chance(0.4)) {
    return Buffer.from(Array.from({ length }, () => random.between({ from: 0, until: 256 })));
  }
  const pieces = Array.from({ length: Math.ceil(length / 3) }, () => pick(random, textPieces));
  return Buffer.from(pieces.join('')).subarray(0, bytesMax);
}
