/*
 * Makes the golden data of the present version with real nodes, from the program in dist/:
 *
 *   npm run build && npm run build:packages && npx tsx test/support/golden/make-golden.ts [--replace]
 *
 * Run it by hand before a release, and again while the version is not released and its data take another form. Ids, times
 * and who leads are other ones each time; what the keys hold is not.
 */
import { randomBytes } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Logger } from '@nestjs/common';
import { PostgresServer } from '../postgres/postgres-server.js';
import { assert, at } from '../../../src/shared/lib/assert.js';
import type { Stores } from '../../../src/consensus/start/load-state.js';
import { levelMax } from '../../../src/state-machine/index.js';
import { TestIssuer } from '../http/test-issuer.js';
import { LocalSqliteStores } from '../storage/local-sqlite-stores.js';
import { PostgresFixture } from '../storage/postgres-fixture.js';
import { writeBackups } from './backups.js';
import { Coordination } from './coordination.js';
import { goldenFolder } from './golden-files.js';
import { writeJob } from './jobs.js';
import { Level6 } from './level-6.js';
import { Level7 } from './level-7.js';
import { Level8 } from './level-8.js';
import { appendErase, Level9 } from './level-9.js';
import { encryptionEnv, namedNodes, nameOf, rootTokenEnv } from './named-nodes.js';
import type { NamedNode } from './named-nodes.js';
import { readBack } from './read-back.js';
import type { GoldenCluster, GoldenNode, GoldenState, GoldenVersion } from './read-back.js';
import { schemaText } from './schema-text.js';
import { fill, tellBeginning, tellEnd } from './story.js';
import type { AnsweredRequest, Texts } from './story.js';

const ids = ['node01', 'node02', 'node03'] as const;
const learner = 'node04';
const issuer = await TestIssuer.start();
const args = ['--snapshot-entries', '200', '--log-keep-entries', '5', '--jwt-issuers', issuer.setting()];
/** More than enough entries for a snapshot. */
const fillsMax = 300;

/** Where a cluster runs, and where its data go. */
interface Place {
  readonly scratch: string;
  readonly to: string;
  /** Encrypts the data. */
  readonly key?: string;
  readonly backupFolder?: string;
}

/** What a running cluster says before it stops. */
interface Told {
  readonly texts: Texts;
  readonly requests: readonly AnsweredRequest[];
  readonly checksum: string;
  /** Later entries must not be in a snapshot. */
  readonly tailAfterIndex: number;
}

interface Status {
  readonly log: { readonly snapshotIndex: number };
  readonly raft: { readonly appliedIndex: number };
  readonly store: { readonly checksum: string };
}

Logger.overrideLogger(false);
await main().finally(() => issuer.stop());

async function main(): Promise<void> {
  const { version } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')) as {
    version: string;
  };
  const folder = join(goldenFolder, version);
  assert(!existsSync(folder) || process.argv.includes('--replace'), `${folder} is there; --replace makes it anew`);
  const scratch = mkdtempSync(join(tmpdir(), 'raftdb-golden-'));
  const made = join(scratch, 'made');
  const placeOf = (part: string): Place => ({ scratch: join(scratch, part), to: join(made, part) });
  const key = randomBytes(32).toString('hex');
  try {
    const expected: GoldenVersion = {
      version,
      level: levelMax,
      sqlite: await makeCluster(ids, placeOf('sqlite')),
      alone: await makeCluster(['alone'], { ...placeOf('alone'), backupFolder: made }),
      postgres: await makePostgres(ids, placeOf('postgres')),
      encrypted: {
        key,
        alone: await makeCluster(['alone'], { ...placeOf('encrypted/alone'), key }),
        postgres: await makePostgres(['alone'], { ...placeOf('encrypted/postgres'), key }),
      },
    };
    writeFileSync(join(made, 'expected.json'), `${JSON.stringify(expected, null, 1)}\n`);
    // A shorter name occurs in random bytes by chance.
    const hostNames = hostname().length < 4 ? [] : [hostname()];
    requireNoTraces(made, [scratch, tmpdir(), ...hostNames, process.cwd(), issuer.url]);
    rmSync(folder, { recursive: true, force: true });
    cpSync(made, folder, { recursive: true });
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

async function makeCluster(
  names: readonly string[],
  { scratch, to, key, backupFolder }: Place,
): Promise<GoldenCluster> {
  const env = prepare({ scratch, to, key });
  const nodes = await namedNodes(names, { folder: scratch, args, env, strangers: [learner] });
  const start = ({ dataDir }: NamedNode): Stores =>
    new LocalSqliteStores(dataDir, () => undefined, { keys: key === undefined ? [] : [key] });
  const told = await eraseInTail(nodes, start, await tellAndStop(nodes, backupFolder));
  const found: { node: GoldenNode; state: GoldenState }[] = [];
  for (const node of nodes) {
    // One node of the cluster keeps the files that its crash left.
    if (node.id !== ids[2]) {
      await readAndClose(start(node), node.id);
    }
    const target = join(to, node.id);
    mkdirSync(target, { recursive: true });
    for (const file of readdirSync(node.dataDir).filter((each) => statSync(join(node.dataDir, each)).size > 0)) {
      cpSync(join(node.dataDir, file), join(target, file));
    }
    found.push(await readAndClose(start(node), node.id));
  }
  return clusterOf(found, told);
}

async function makePostgres(names: readonly string[], place: Place): Promise<GoldenCluster> {
  const { scratch, to, key } = place;
  const server = await PostgresServer.start();
  try {
    const env = { ...prepare(place), RAFTDB_STORAGE: 'postgres', RAFTDB_POSTGRES_URL: server.url };
    const nodes = await namedNodes(names, { folder: scratch, args, env, strangers: [learner] });
    const start = ({ id }: NamedNode): Stores =>
      new PostgresFixture(server, { schema: `raftdb_${id}` }).start(key === undefined ? [] : [key]);
    const told = await eraseInTail(nodes, start, await tellAndStop(nodes));
    const found: { node: GoldenNode; state: GoldenState }[] = [];
    for (const node of nodes) {
      writeFileSync(join(to, `${node.id}.sql`), await schemaText(server, `raftdb_${node.id}`));
      found.push(await readAndClose(start(node), node.id));
    }
    return clusterOf(found, told);
  } finally {
    await server.stop();
  }
}

/** Creates the folders. @returns The variables that give the nodes their secrets. */
function prepare({ scratch, to, key }: Place): Record<string, string> {
  mkdirSync(scratch, { recursive: true });
  mkdirSync(to, { recursive: true });
  return { ...rootTokenEnv(scratch), ...encryptionEnv(scratch, key) };
}

/** Only for a single node: the files of a cluster stay as its crash left them. */
async function eraseInTail(nodes: readonly NamedNode[], start: (node: NamedNode) => Stores, told: Told): Promise<Told> {
  const node = at(nodes, 0);
  return nodes.length > 1 ? told : { ...told, checksum: await appendErase(start(node), node.id, told.checksum) };
}

/**
 * Lets the nodes form a cluster, tells them the story and kills them all at once: a graceful shutdown would remove the waiters, and
 * a leader with leases writes every second.
 */
async function tellAndStop(nodes: readonly NamedNode[], backupFolder?: string): Promise<Told> {
  const first = at(nodes, 0);
  const last = at(nodes, nodes.length - 1);
  const texts: Texts = new Map();
  try {
    for (const node of nodes) {
      node.start(...(node === first ? [] : ['-join', first.httpBind]));
      await node.ready();
    }
    await first.json('/join', { method: 'POST', body: JSON.stringify({ id: learner, ...nameOf(learner) }) });
    const level9 = new Level9(first, texts);
    await level9.writeLeaks();
    const beginning = await tellBeginning(first, texts);
    const coordination = new Coordination(first, texts);
    const level6 = new Level6(first, texts, issuer);
    const level7 = new Level7(first, texts);
    const level8 = new Level8(first, texts);
    await coordination.writeAll('snapshot');
    await level6.writeAll('snapshot');
    await level7.writeAll('snapshot');
    await level8.writeAll('snapshot');
    await level9.writeAll('snapshot');
    await writeJob(first, texts, 'snapshot');
    const { appliedIndex } = (await statusOf(first)).raft;
    for (let number = 0; !(await haveSnapshots(nodes, appliedIndex)); number += 1) {
      assert(number < fillsMax, 'a snapshot comes in time');
      await fill(first, texts, number);
    }
    const tailAfterIndex = (await statusOf(first)).raft.appliedIndex;
    await coordination.writeLevelDependent();
    await coordination.writeAll('tail');
    await level6.writeAll('tail');
    await level7.writeAll('tail');
    await level8.writeAll('tail');
    await level9.writeAll('tail');
    await writeJob(first, texts, 'tail');
    if (last !== first) {
      // The restart keeps its write-ahead log short.
      await last.stop('SIGTERM');
      last.start();
      await last.ready();
    }
    const end = await tellEnd(first, texts);
    await level7.readHistories();
    const requests = [
      ...beginning,
      ...[coordination, level6, level7, level8, level9].flatMap((each) => each.requests),
      ...end,
    ];
    if (backupFolder !== undefined) {
      await writeBackups(first, backupFolder);
    }
    return { texts, requests, tailAfterIndex, checksum: await settled(nodes) };
  } finally {
    await Promise.all(nodes.map((node) => node.stop('SIGKILL')));
  }
}

async function haveSnapshots(nodes: readonly NamedNode[], index: number): Promise<boolean> {
  const states = await Promise.all(nodes.map(statusOf));
  return states.every(({ log }) => log.snapshotIndex >= index);
}

/** Waits until all have applied the same. @returns The checksum of their state. */
async function settled(nodes: readonly NamedNode[]): Promise<string> {
  const seen: { checksums: Set<string> } = { checksums: new Set() };
  await at(nodes, 0).until(async () => {
    const states = await Promise.all(nodes.map(statusOf));
    seen.checksums = new Set(states.map(({ store }) => store.checksum));
    return new Set(states.map(({ raft }) => raft.appliedIndex)).size === 1;
  }, 'level with the others');
  assert(seen.checksums.size === 1, 'all nodes have the same state');
  return at([...seen.checksums], 0);
}

async function statusOf(node: NamedNode): Promise<Status> {
  return (await node.json('/status')).body as Status;
}

async function readAndClose(stores: Stores, id: string): Promise<{ node: GoldenNode; state: GoldenState }> {
  const found = await readBack(stores, id);
  await stores.log.close();
  return { ...found, node: { ...found.node, bootNumber: found.node.bootNumber - 1 } };
}

/** Checks that the data hold what was told, and nothing else, before anybody relies on them. */
function clusterOf(found: readonly { node: GoldenNode; state: GoldenState }[], told: Told): GoldenCluster {
  const { state } = at(found, 0);
  const texts = new Map(state.keys.map(({ key, value }) => [key, value]));
  assert(
    found.every((other) => isDeepStrictEqual(other.state, state)),
    'all nodes hold the same',
  );
  assert(state.checksum === told.checksum, 'the data lead to the state of the running nodes');
  const sorted = (map: Texts): unknown => [...map].sort(([left], [right]) => (left < right ? -1 : 1));
  assert(isDeepStrictEqual(sorted(texts), sorted(told.texts)), 'the data hold what was written');
  assert(
    found.every(
      ({ node }) =>
        node.snapshotIndex <= told.tailAfterIndex && node.firstIndex > 1 && node.lastIndex > node.snapshotIndex,
    ),
    'every log was compacted and goes on behind a snapshot',
  );
  return { state, nodes: found.map(({ node }) => node), requests: told.requests };
}

/** Nothing of the machine that made the data may be in them. */
function requireNoTraces(folder: string, traces: readonly string[]): void {
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (entry.isFile()) {
      const path = join(entry.parentPath, entry.name);
      const bytes = readFileSync(path);
      traces.forEach((trace) => {
        assert(!bytes.includes(trace), `${path} names ${trace}`);
      });
    }
  }
}
