import type { Mutant } from '../mutant.js';
import { byTest } from '../mutant.js';

const spec = 'test/unit/state-machine/permissions.spec.ts';

/** Bugs in who may do what. */
export const rightsMutants: readonly Mutant[] = [
  {
    id: 'M77',
    bug: 'A remembered answer is given to everybody who knows its Idempotency-Key.',
    edits: [
      {
        file: 'src/state-machine/apply/pipeline.ts',
        before: 'if (refusal !== null) {',
        after: 'if (refusal !== null && envelope.idempotency === null) {',
      },
    ],
    killers: [byTest(spec, 'find the answers of their own name, and those from before there were tokens')],
  },
  {
    id: 'M78',
    bug: 'Only the first branch of a transaction needs rights.',
    edits: [
      {
        file: 'src/state-machine/commands/required-permissions.ts',
        before: '...[...then, ...otherwise].flatMap(operationPermissions)',
        after: '...then.flatMap(operationPermissions)',
      },
    ],
    killers: [byTest(spec, 'a transaction, with both branches and inner ones')],
  },
  {
    id: 'M79',
    bug: 'Whoever may read a part of a prefix may list all of it.',
    edits: [
      {
        file: 'src/state-machine/auth/rule-index.ts',
        before: 'return coveringPrefix(prefixes, permission.prefix) !== undefined;',
        after:
          'return prefixes.some((prefix) => permission.prefix.startsWith(prefix) || prefix.startsWith(permission.prefix));',
      },
    ],
    killers: [byTest(spec, '{"access":"read","prefix":"a"}: false')],
  },
  {
    id: 'M80',
    bug: 'Every token may renew every lease.',
    edits: [
      {
        file: 'src/state-machine/auth/auth.ts',
        before: 'owner === (token.binding === undefined ? token.name : actor?.tokenName)',
        after: "token.name !== ''",
      },
    ],
    killers: [byTest(spec, 'use the leases of their own name, and those from before there were tokens')],
  },
];
