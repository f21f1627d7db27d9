import { once } from 'node:events';
import type { Restored } from '../../../../src/api/answers.js';
import { messageOf } from '../../../client/src/message-of.js';
import type { Context } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { counted } from '../output/output.js';
import type { Output } from '../output/output.js';
import { withByteProgress } from '../output/progress.js';
import type { BackupStore, StoredFile } from './backup-store.js';
import { refuseDoubtfulLatest } from './latest-guard.js';
import { withLocation } from './location.js';
import type { Location } from './location.js';
import type { S3Flags } from './s3-client.js';
import { listBackups } from './series.js';

export interface RestoreFlags extends S3Flags {
  readonly yes?: boolean;
  readonly idempotencyKey?: string;
}

const suggestionsMax = 10;

/** `raftctl restore`. The node verifies the backup before it replaces any key. */
export async function restore(context: Context<RestoreFlags>, source = ''): Promise<void> {
  const { output, options, interruption } = context;
  if (source === '-') {
    throw new CommandFailure(
      'A restore cannot read standard input, because a retry sends the backup again. Save it to a file, and restore that.',
      exitCodes.wrongUse,
    );
  }
  const signal = interruption();
  await withLocation(source, { ...options, signal, allowsLatest: true }, async (location) => {
    const backup = await find(location, output);
    const file = location.store.locate(backup.name);
    if (options.yes !== true) {
      await confirm(file, signal);
    }
    const restored = await upload(context, location.store, backup);
    const { keys, revision, leftOut } = restored;
    await output.result(
      { ...restored, file },
      () =>
        `Restored ${counted(keys, 'key')} from ${file} at revision ${revision}. Skipped ${leftOut} with a lease or TTL.`,
    );
  });
}

async function find({ store, name }: Location, output: Output): Promise<StoredFile> {
  if (name === null) {
    const [latest, ...older] = (await listBackups(store)).toReversed();
    if (latest === undefined) {
      throw new CommandFailure(
        `There is no backup named raftdb-TIMESTAMP.backup in ${store.locate('')}. Check the location, or name one .backup file.`,
        exitCodes.notFound,
      );
    }
    await refuseDoubtfulLatest(store, { latest: latest.name, older: older.map((each) => each.name) }, output);
    return latest;
  }
  try {
    return { name, bytes: await store.sizeOf(name) };
  } catch (error) {
    const names = (await listBackups(store).catch(() => [])).slice(-suggestionsMax).map((each) => each.name);
    const hint = names.length === 0 ? '' : `\nThe newest backups there: ${names.join(', ')}`;
    throw new CommandFailure(`Cannot read ${store.locate(name)}: ${messageOf(error)}${hint}`);
  }
}

async function confirm(file: string, signal: AbortSignal): Promise<void> {
  const warning = `This replaces all keys with those of ${file}.`;
  if (!process.stdin.isTTY) {
    throw new CommandFailure(`${warning} Add --yes to confirm.`, exitCodes.wrongUse);
  }
  const { createInterface } = await import('node:readline/promises');
  const prompt = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C rejects the question, and Ctrl-D leaves it without an answer.
  const answer = await Promise.race([
    prompt.question(`${warning} Type yes to continue: `, { signal }).catch(() => ''),
    once(prompt, 'close').then(() => ''),
  ]);
  prompt.close();
  if (answer.trim() !== 'yes') {
    throw new CommandFailure('Nothing was changed.', exitCodes.refused);
  }
}

/** A read error ends the request with its own message. The client would blame the node and report an unknown outcome. */
function upload(
  { client, options, interruption }: Context<RestoreFlags>,
  store: BackupStore,
  { name, bytes }: StoredFile,
): Promise<Restored> {
  const reading = new AbortController();
  let wasSent = false;
  async function* open(): AsyncGenerator<Uint8Array, void> {
    let sentBytes = 0;
    const chunks = withByteProgress('restore', store.read(name), bytes);
    const fail = (error: unknown): never => {
      const outcome = wasSent ? 'The restore may have happened.' : 'Nothing was changed.';
      const message = `Cannot read ${store.locate(name)}: ${messageOf(error)}\n${outcome}`;
      reading.abort(new CommandFailure(message, wasSent ? exitCodes.unclear : exitCodes.failed));
      throw error;
    };
    // Not a try block around the loop: a failed request throws its own error in at `yield`.
    const source: AsyncIterator<Uint8Array, void> = {
      next: () => chunks.next().catch(fail),
      return: () => chunks.return(),
    };
    for await (const chunk of { [Symbol.asyncIterator]: () => source }) {
      sentBytes += chunk.length;
      wasSent ||= sentBytes >= bytes;
      yield chunk;
    }
  }
  const signal = AbortSignal.any([interruption(), reading.signal]);
  return client.restore(open, { signal, idempotencyKey: options.idempotencyKey });
}
