import type { Mutant } from '../mutant.js';
import { bySimulator } from '../mutant.js';

/** Bugs that show while some nodes still run an older program. */
export const upgradeMutants: readonly Mutant[] = [
  {
    id: 'M58',
    bug: 'A put has a new field, in the format that older programs read.',
    edits: [
      {
        file: 'src/state-machine/commands/command-codec.ts',
        before: '      writePut(writer, command);\n',
        after: '      writePut(writer, command);\n      writer.u8(1);\n',
      },
      {
        file: 'src/state-machine/commands/command-codec.ts',
        before: "  return { kind: 'put', entries, condition };\n",
        after: "  return { kind: 'put', entries: reader.u8() === 0 ? [] : entries, condition };\n",
      },
    ],
    killers: bySimulator,
  },
  {
    id: 'M59',
    bug: 'Commands have the format of the next level before all members can read it.',
    edits: [
      {
        file: 'src/state-machine/commands/command-codec.ts',
        before: 'kindByteOf(command) <= lastPlainKindByte) {',
        after: "kindByteOf(command) <= lastPlainKindByte && command.kind !== 'delete') {",
      },
    ],
    killers: bySimulator,
  },
];
