import { deepStrictEqual, notStrictEqual, ok, strictEqual } from 'node:assert';
import { unixTimeMsMin } from '../../../src/backup-format/backup-file.js';
import { RestoreSteps } from '../../../src/services/backup/restore-steps.js';
import { Problem } from '../../../src/http/index.js';
import { membersOf, valueOf } from '../../../src/http/routes/shared/key-body.js';
import { decodeText, encodeText, MalformedBytesError } from '../../../src/shared/lib/bytes.js';
import type { Random } from '../../../src/shared/lib/random.js';
import { revisionBump } from '../../../src/shared/rules/revision-bump.js';
import { lockBodyOf } from '../../../src/http/routes/lock/lock-body.js';
import { valueBytesMax, valueDepthMax } from '../../../src/shared/rules/limits.js';
import { decodeCommand, encodeCommand, KeyValueStore, levelMax } from '../../../src/state-machine/index.js';
import type { Command } from '../../../src/state-machine/index.js';
import { JsonMatcher } from '../../../src/state-machine/json/same-json.js';
import { transactionOf } from '../../../src/http/routes/kv/txn-body.js';
import { alteredBackup, backupFile } from './backups.js';
import { withValue } from './inputs.js';
import type { Inputs } from './inputs.js';
import { withLittleStack } from './little-stack.js';
import { mutate, split } from './mutate.js';
import { loadSnapshot, snapshotOf } from './replicas.js';
import { transactionBody } from './transaction-bodies.js';

/** The scanner accepts what `JSON.parse` accepts, except lone surrogates and deep nesting. */
export function checkJson(inputs: Inputs): void {
  const original = encodeText(inputs.oneOf([inputs.value(), withValue({ ttl: '1s' }, inputs.value())]));
  const body = mutate(inputs.random, original);
  const value = unlessRefused(Problem, () => valueOf(body, valueBytesMax));
  strictEqual(value !== null, isStorable(body), `the scanner misjudges ${body.toString('hex', 0, 100)}`);
  // Apply compares values that the command codec has not scanned.
  if (new JsonMatcher(original).matches(body) && value !== null) {
    deepStrictEqual(parse(value), parse(original));
  }
  const members = unlessRefused(Problem, () => membersOf(body, valueBytesMax));
  if (members !== null) {
    deepStrictEqual(Object.fromEntries([...members].map((member) => [member.key, parse(member.value)])), parse(body));
  }
  unlessRefused(Problem, () => lockBodyOf(body));
}

/** An accepted body is JSON, and its transaction passes through the command codec unchanged. */
export function checkTransactionBody(inputs: Inputs): void {
  const original = encodeText(transactionBody(inputs));
  const body = new Uint8Array(inputs.random.chance(0.3) ? original : mutate(inputs.random, original));
  const transaction = unlessRefused(Problem, () => transactionOf(body, valueBytesMax));
  if (transaction !== null) {
    parse(body);
    const envelope = { idempotency: null, command: { kind: 'transaction', ...transaction } } as const;
    deepStrictEqual(decodeCommand(encodeCommand(envelope)), {
      ...envelope,
      actor: undefined,
      fence: undefined,
      check: undefined,
      expiresMs: undefined,
    });
  }
}

/** A damaged command is refused, or it can be encoded again and applied. */
export function checkCommand(random: Random, command: Uint8Array, store: KeyValueStore): void {
  const data = new Uint8Array(mutate(random, command));
  store.mayUseReserve(data);
  const envelope = unlessRefused(MalformedBytesError, () => decodeCommand(data));
  if (envelope !== null) {
    deepStrictEqual(decodeCommand(encodeCommand(envelope)), envelope);
    withLittleStack(() => store.apply({ index: 1, timeMs: store.peek().timeMs, data }));
  }
}

/** A damaged snapshot is refused, or it gives the original state. */
export function checkSnapshot(random: Random, snapshot: Buffer): void {
  try {
    ok(snapshotOf(loadSnapshot(split(random, mutate(random, snapshot)))).equals(snapshot), 'damage went unnoticed');
  } catch (error) {
    if (!(error instanceof MalformedBytesError)) {
      throw error;
    }
  }
}

/** A damaged backup is refused, or it gives a store with JSON or bytes values that can be written, saved and loaded. */
export async function checkBackup(random: Random, source: KeyValueStore): Promise<void> {
  const contents = source.backup(unixTimeMsMin);
  const file = random.chance(0.2)
    ? mutate(random, await backupFile(contents))
    : await backupFile(alteredBackup(random, contents));
  const steps = new RestoreSteps('fuzz', { bump: revisionBump, storeRevision: 0, base: 0 }, unixTimeMsMin);
  const restore = unlessRefused(MalformedBytesError, () => [
    ...[...split(random, file)].flatMap((piece) => [...steps.add(piece)]),
    ...steps.end(),
  ]);
  const commands: readonly Command[] = [
    { kind: 'level', level: levelMax, revisionBump: 0 },
    ...(restore ?? []),
    { kind: 'put', entries: [{ key: 'a', value: encodeText('1') }], condition: null },
  ];
  const store = new KeyValueStore();
  for (const [index, command] of commands.entries()) {
    notStrictEqual(
      store.apply({ index, timeMs: 0, data: encodeCommand({ idempotency: null, command }) }).kind,
      'malformed',
    );
  }
  const { items } = loadSnapshot(store.snapshot()).read().keyspace.current.list({ prefix: '', after: null, limit: 10 });
  ok(
    items.every(({ value, isBytes }) => isBytes === true || isStorable(value)),
    'a restored value is neither JSON nor bytes',
  );
}

/** Runs a parser with little stack. @returns Null if it throws the error that its contract names. */
function unlessRefused<Result>(
  refusal: typeof Problem | typeof MalformedBytesError,
  read: () => Result,
): Result | null {
  try {
    return withLittleStack(read);
  } catch (error) {
    if (error instanceof refusal) {
      return null;
    }
    throw error;
  }
}

function parse(bytes: Uint8Array): unknown {
  return JSON.parse(decodeText(bytes));
}

/** Looks at the tokens of the text, because a parsed object has lost its repeated members. */
function isStorable(bytes: Uint8Array): boolean {
  try {
    parse(bytes);
  } catch {
    return false;
  }
  let depth = 0;
  return (decodeText(bytes).match(/"(?:[^"\\]|\\.)*"|[[\]{}]/g) ?? []).every((token) => {
    if (token.startsWith('"')) {
      return !/\p{Surrogate}/u.test(JSON.parse(token) as string);
    }
    depth += '[{'.includes(token) ? 1 : -1;
    return depth <= valueDepthMax;
  });
}
