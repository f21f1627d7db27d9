import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as pause } from 'node:timers/promises';
import { freePorts } from '../../../test/support/ports.js';
import { etcdDialect } from '../load/requests.js';
import { scratchFolder } from '../scratch-folder.js';
import type { System } from './system.js';

const NODE_COUNT = 3;
const READY_TIMEOUT_MS = 30_000;
const POLL_INTERVAL_MS = 100;

interface Member {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly launcher: readonly string[];
}

interface Placement {
  /** For each member, its IP address. Default: 127.0.0.1. */
  readonly hosts?: readonly string[];
  /** For each member, the command that runs etcd. */
  readonly launchers?: readonly (readonly string[])[];
}

export interface EtcdCluster extends System {
  /** Shuts a follower down gracefully. `start` launches it again, and does not wait for it. */
  stopFollower(): Promise<{ readonly url: string; start(): void }>;
}

/**
 * Three empty members of etcd with the timeouts of raftdb, used through their JSON gateway.
 *
 * @returns Null where etcd is not on the PATH.
 * @throws Error when they do not come up.
 */
export async function startEtcd(placement: Placement = {}): Promise<EtcdCluster | null> {
  const version = etcdVersion();
  if (version === null) {
    return null;
  }
  const folder = scratchFolder('etcd-');
  const members = membersOn(await freePorts(2 * NODE_COUNT), placement);
  const children = members.map((member) => startMember(member, members, folder));
  process.once('exit', () => {
    children.forEach((child) => child.kill('SIGKILL'));
  });
  await leaderAmong(members);
  return {
    name: `etcd ${version}`,
    dialect: etcdDialect,
    async urls() {
      const leader = await leaderAmong(members);
      return [leader, ...members.filter((member) => member !== leader)].map(({ clientUrl }) => clientUrl);
    },
    get pids() {
      return children.flatMap(({ pid }) => pid ?? []);
    },
    async stopFollower() {
      const place = (members.indexOf(await leaderAmong(members)) + 1) % NODE_COUNT;
      const [member, child] = [members[place], children[place]];
      assert.ok(member !== undefined && child !== undefined);
      await end(child, 'SIGTERM');
      return {
        url: member.clientUrl,
        start() {
          children[place] = startMember(member, members, folder);
        },
      };
    },
    async stop() {
      await Promise.all(children.map((child) => end(child, 'SIGKILL')));
    },
  };
}

/** Null where etcd is not on the PATH. */
export function etcdVersion(): string | null {
  const { error, stdout } = spawnSync('etcd', ['--version'], { encoding: 'utf8' });
  return error === undefined ? (/etcd Version: (\S+)/.exec(stdout)?.[1] ?? '') : null;
}

function membersOn(ports: readonly number[], { hosts = [], launchers = [] }: Placement): Member[] {
  return Array.from({ length: NODE_COUNT }, (_, place) => ({
    name: `etcd${place + 1}`,
    clientUrl: `http://${hosts[place] ?? '127.0.0.1'}:${String(ports[place])}`,
    peerUrl: `http://${hosts[place] ?? '127.0.0.1'}:${String(ports[place + NODE_COUNT])}`,
    launcher: launchers[place] ?? [],
  }));
}

function startMember(
  { name, clientUrl, peerUrl, launcher }: Member,
  members: readonly Member[],
  folder: string,
): ChildProcess {
  const flags = {
    name,
    'data-dir': join(folder, name),
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
    'listen-peer-urls': peerUrl,
    'initial-advertise-peer-urls': peerUrl,
    'initial-cluster': members.map((each) => `${each.name}=${each.peerUrl}`).join(','),
    'initial-cluster-state': 'new',
    'heartbeat-interval': '100',
    'election-timeout': '1000',
    'quota-backend-bytes': String(8 * 2 ** 30),
    'log-level': 'fatal',
    logger: 'zap',
  };
  const args = Object.entries(flags).flatMap(([flag, value]) => [`--${flag}`, value]);
  const [program = 'etcd', ...first] = launcher;
  const child = spawn(program, [...first, ...args], { stdio: ['ignore', 'ignore', 'pipe'], detached: true });
  createInterface(child.stderr).on('line', (line) => {
    // gRPC warns of each call that is open at the end of a block.
    if (!line.includes('transport is closing')) {
      console.error(line);
    }
  });
  return child;
}

async function end(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  if (child.kill(signal)) {
    await once(child, 'exit');
  }
}

/** Waits until all members answer and one of them leads. */
async function leaderAmong(members: readonly Member[]): Promise<Member> {
  const deadlineMs = performance.now() + READY_TIMEOUT_MS;
  while (performance.now() < deadlineMs) {
    const leads = await Promise.all(members.map(isLeader));
    const leader = members[leads.indexOf(true)];
    if (leader !== undefined && !leads.includes(null)) {
      return leader;
    }
    await pause(POLL_INTERVAL_MS);
  }
  throw new Error(`etcd has no leader after ${READY_TIMEOUT_MS / 1000} s`);
}

/** Null when the member does not answer. */
async function isLeader({ clientUrl }: Member): Promise<boolean | null> {
  try {
    const answer = await fetch(`${clientUrl}/v3/maintenance/status`, { method: 'POST', body: '{}' });
    const { header, leader } = (await answer.json()) as { header: { member_id: string }; leader?: string };
    return header.member_id === leader;
  } catch {
    return null;
  }
}
