import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { levelMax } from '../../src/state-machine/index.js';
import { mainFile, projectFolder } from '../../test/support/cluster/build.js';
import { RetryingWriters } from '../../test/support/cluster/retrying-writers.js';
import { askEverything } from './ask-everything.js';
import { builtClient } from './built-client.js';
import { command, readNames, UsageError } from './command.js';
import { programIn } from './compare/builds.js';
import { EditedDocument } from './edited-document.js';
import { LockLoad } from './lock-load.js';
import { raiseLevel } from './raise-level.js';
import { withRaftdb } from './systems/raftdb.js';
import { verifyWrites } from './verify-writes.js';

const WRITERS = 4;
const PAUSE_AFTER_FAILURE_MS = 10;
const PLACES = ['1', '2', '3'] as const;
/** Frequent snapshots and a short log: a node that was down is sent a snapshot. Checksums are compared all the time. */
const FLAGS = ['--snapshot-entries', '500', '--log-keep-entries', '200', '--checksum-interval-ms', '250'];

const defaults = { from: '', order: PLACES.join(), kill: false, writes: 2000 };

/**
 * Upgrades three nodes of another build to this one, one after the other, while clients write and read, and the client
 * packages of both builds hold locks and wait for them. Each node is put back and upgraded again before the next. After each
 * step every node leads in turn, and all nodes are sent every kind of request. At last the level rises if this build has a higher
 * one, which ends the way back.
 */
export const upgrade = command(defaults, async ({ from, order, kill, writes }) => {
  const other = programIn(from);
  if (from === '' || !existsSync(other)) {
    throw new UsageError(`--from takes a folder with a build; there is no ${other}`);
  }
  const places = readNames(order, PLACES);
  if (new Set(places).size < PLACES.length) {
    throw new UsageError(`--order names each of ${PLACES.join()} once`);
  }
  const current = await builtClient(projectFolder);
  await withRaftdb({ flags: FLAGS, program: other }, async (cluster) => {
    const urls = await cluster.urls();
    const writers = new RetryingWriters(urls, WRITERS);
    await writers.successes(1);
    const end = new AbortController();
    const reads = readLatest(urls, writers.acknowledged, end.signal);
    // A read that is wrong shows at the end.
    reads.catch(() => undefined);
    const level = await cluster.level();
    const locks = new LockLoad(urls, { old: await builtClient(from), new: current });
    const document = new EditedDocument(urls, current);
    const step = async (what: string, change: () => Promise<void>): Promise<void> => {
      await writers.successes(writes);
      const fromMs = performance.now();
      await change();
      await writers.successes(WRITERS);
      const pauseMs = Math.round(writers.longestPauseMs({ fromMs, untilMs: performance.now() }));
      const answered = await askEverything(cluster);
      await document.edit();
      await locks.progress();
      console.log(`${what}: ${pauseMs} ms without a write at most, ${answered} requests answered as they should be`);
    };
    await step('no node upgraded', () => Promise.resolve());
    for (const id of places.map((place) => `node0${place}`)) {
      for (const [what, program] of Object.entries({
        upgraded: mainFile,
        'put back': other,
        'upgraded again': mainFile,
      })) {
        await step(`${id} ${what}`, async () => {
          if (kill) {
            cluster.node(id).kill();
          }
          await cluster.restart(id, { program });
        });
        if ((await cluster.level()) !== level) {
          throw new Error(`the level has risen although ${id} was only just ${what}`);
        }
      }
    }
    if (level < levelMax) {
      await step(`level raised from ${level} to ${levelMax}`, () => raiseLevel(cluster, other));
    }
    console.log(await locks.finish());
    end.abort();
    console.log(`${await reads} reads answered, none without the latest write`);
    await verifyWrites(cluster, writers);
  });
  return null;
});

/**
 * Reads the key whose write was acknowledged last until `signal` is aborted, each time from another node. One that is down, starts or
 * has no leader is passed over.
 *
 * @returns The number of reads.
 * @throws Error when one lacks the write.
 */
async function readLatest(
  urls: readonly string[],
  acknowledged: readonly string[],
  signal: AbortSignal,
): Promise<number> {
  let count = 0;
  for (let attempt = 0; !signal.aborted; attempt += 1) {
    const key = acknowledged.at(-1) ?? '';
    const url = `${urls[attempt % urls.length] ?? ''}/key/${key}?level=consistent`;
    const answer = await fetch(url)
      .then(async (response) => ({ status: response.status, text: await response.text() }))
      .catch(() => null);
    if (answer === null || [503, 504].includes(answer.status)) {
      await pause(PAUSE_AFTER_FAILURE_MS);
      continue;
    }
    if (answer.status !== 200 || (JSON.parse(answer.text) as Record<string, unknown>)[key] !== key) {
      throw new Error(`${url} answers ${answer.status} ${answer.text.slice(0, 500)}`);
    }
    count += 1;
  }
  return count;
}
