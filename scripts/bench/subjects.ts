import { builtClientUrl } from './built-client.js';
import { buildsIn, programIn } from './compare/builds.js';
import { ClientProgram } from './compare/client-program.js';
import { startFloor } from './systems/bare.js';
import { startEtcd } from './systems/etcd.js';
import { RaftdbCluster } from './systems/raftdb.js';
import type { System } from './systems/system.js';

/** A client process with a cluster of its own, so that both start cold. */
export interface Subject {
  readonly name: string;
  readonly program: ClientProgram;
  readonly system: System;
  /** Of the leader. */
  readonly url: string;
  readonly pids: Readonly<Record<'client' | 'leader' | 'follower', number>>;
}

interface Selection {
  /** Folders of other builds, separated by commas. */
  readonly from: string;
  /** What runs beside the builds and their clients. */
  readonly beside: readonly (keyof typeof references)[];
  /** For the clients, and the nodes of the builds. */
  readonly env?: Readonly<Record<string, string>>;
  /** Only for the nodes of this build. */
  readonly ownEnv?: Readonly<Record<string, string>>;
  /** The Node.js that runs them. */
  readonly node?: string;
  /** For the nodes of the builds. */
  readonly flags?: readonly string[];
}

interface Plan {
  readonly client: string;
  readonly start: () => Promise<System | null>;
}

const references = {
  'raftdb by node:http': { client: 'node:http', start: () => RaftdbCluster.start() },
  floor: { client: 'node:http', start: startFloor },
  'npm etcd3': { client: 'etcd3', start: startEtcd },
} satisfies Record<string, Plan>;

/** Starts the subjects, and stops them when the work is done. This build is the first in the list. */
export async function withSubjects<Result>(
  { from, beside, env, ownEnv, node, flags }: Selection,
  work: (subjects: readonly Subject[]) => Promise<Result>,
): Promise<Result> {
  const launchers = node === undefined ? [] : [[node], [node], [node]];
  const plans = new Map<string, Plan>();
  for (const [name, folder] of buildsIn(from)) {
    const nodeEnv = { ...env, ...(plans.size === 0 ? ownEnv : {}) };
    plans.set(name, {
      client: builtClientUrl(folder),
      start: () => RaftdbCluster.start({ program: programIn(folder), env: nodeEnv, flags, launchers }),
    });
  }
  beside.forEach((name) => plans.set(name, references[name]));
  const systems = new Map<string, System>();
  const programs: ClientProgram[] = [];
  // All servers start together, and then all clients. Of two equal builds, the one that started first used up to 3 % more CPU time.
  const starts = Array.from(plans, async ([name, { start }]) => {
    const system = await start();
    if (system === null) {
      console.log(`${name} is left out: its server is not on the PATH.`);
    } else {
      systems.set(name, system);
    }
  });
  try {
    await Promise.all(starts);
    const subjects = [...plans].flatMap(([name, { client }]) => {
      const system = systems.get(name);
      if (system === undefined) {
        return [];
      }
      const program = new ClientProgram(client, node ?? process.execPath, env);
      programs.push(program);
      return [subjectOf(name, system, program)];
    });
    return await work(await Promise.all(subjects));
  } finally {
    programs.forEach((program) => {
      program.stop();
    });
    await Promise.allSettled(starts);
    await Promise.all(Array.from(systems.values(), (system) => system.stop()));
  }
}

async function subjectOf(name: string, system: System, program: ClientProgram): Promise<Subject> {
  const [url = ''] = await system.urls();
  // The main thread of etcd says nothing about its work.
  const nodes = name === 'npm etcd3' ? [] : system.pids;
  const leader = (system instanceof RaftdbCluster ? (await system.leader()).pid : nodes[0]) ?? NaN;
  const follower = nodes.find((pid) => pid !== leader) ?? NaN;
  return { name, program, system, url, pids: { client: await program.started(), leader, follower } };
}
