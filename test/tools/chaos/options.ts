import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { projectFolder } from '../../support/cluster/build.js';
import { drawnSeed } from '../drawn-seed.js';
import { faultKinds } from './fault-kinds.js';
import type { FaultKind } from './fault-kinds.js';
import { holderClientsMin } from './holders/lock-holders.js';

/** What the clients do: write and read a few keys in every way, or hold locks through the built packages. */
export type WorkloadKind = 'registers' | 'holders';

/** What a run of faults is made of. */
export interface ChaosOptions {
  /** How long faults go on, in seconds; healing and checking come on top. */
  readonly seconds: number;
  readonly seed: number;
  readonly nodeCount: number;
  readonly clientCount: number;
  readonly workload: WorkloadKind;
  /** Where the nodes keep their data. */
  readonly storage: 'sqlite' | 'postgres';
  /** The kinds of fault to draw from; null: all that suit the workload. */
  readonly faults: readonly FaultKind[] | null;
  /** Flags of the nodes that replace those drawn from the seed. */
  readonly flags: readonly string[];
  /** The built checkout whose server and packages are tested; default: this one. */
  readonly checkout?: string;
}

/** What the command line asks for. */
export type ChaosRequest =
  | { readonly kind: 'run'; readonly options: ChaosOptions; readonly weakened: string | null }
  | { readonly kind: 'scenario'; readonly name: string; readonly seed: number }
  | { readonly kind: 'help'; readonly problem: string | null };

export const usage = `npm run chaos -- [options]
  --minutes N        how long faults go on (default 10)
  --seed N           decides what happens (default: drawn and printed)
  --nodes N          3 or 5 (default 3)
  --workload NAME    registers: clients write and read a few keys in every way (default)
                     holders: they use lock(), elect(), @WithLock, oncePer and raftctl lock of the built packages,
                     and their attempts arrive late, twice and out of order
  --clients N        1 to 32 (default 6; holders needs ${holderClientsMin})
  --from FOLDER      tests the server and the packages of another built checkout
  --storage KIND     sqlite or postgres (default sqlite)
  --faults A,B       these kinds alone: ${faultKinds.join(', ')}
  --scenario NAME    a directed scenario instead: membership-race, reused-batch
  --weakened NAME    a build with a known fault, which must be found:
                     early-ack, membership-race, reused-batch, forgotten-keys, lost-on-the-way, early-cursor`;

const flags = {
  minutes: { type: 'string' },
  seed: { type: 'string' },
  nodes: { type: 'string' },
  workload: { type: 'string' },
  clients: { type: 'string' },
  from: { type: 'string' },
  storage: { type: 'string' },
  faults: { type: 'string' },
  scenario: { type: 'string' },
  weakened: { type: 'string' },
  help: { type: 'boolean' },
} as const;

/** Reads the command line; whatever is wrong with it becomes a request for help that says so. */
export function readOptions(args: readonly string[]): ChaosRequest {
  try {
    const { values } = parseArgs({ args: [...args], options: flags });
    if (values.help === true) {
      return { kind: 'help', problem: null };
    }
    const seed = numberOf(values.seed, { name: 'seed', fallback: drawnSeed(), min: 0, max: 2 ** 32 - 1 });
    if (values.scenario !== undefined) {
      return { kind: 'scenario', name: values.scenario, seed };
    }
    const workload = oneOf('workload', values.workload ?? 'registers', ['registers', 'holders']);
    const options: ChaosOptions = {
      seconds: 60 * numberOf(values.minutes, { name: 'minutes', fallback: 10, min: 0.1, max: 1440 }),
      seed,
      nodeCount: numberOf(values.nodes, { name: 'nodes', fallback: 3, min: 1, max: 5 }),
      workload,
      clientCount: numberOf(values.clients, {
        name: 'clients',
        fallback: 6,
        min: workload === 'holders' ? holderClientsMin : 1,
        max: 32,
      }),
      storage: oneOf('storage', values.storage ?? 'sqlite', ['sqlite', 'postgres']),
      faults: values.faults === undefined ? null : values.faults.split(',').map(faultKind),
      flags: [],
      checkout: builtCheckout(values.from ?? projectFolder, workload),
    };
    return { kind: 'run', options, weakened: values.weakened ?? null };
  } catch (error) {
    return { kind: 'help', problem: error instanceof Error ? error.message : String(error) };
  }
}

/** The command for a run with the same seed and shape. Real processes do not repeat their timing, so it may need several tries. */
export function replayCommand({
  seed,
  seconds,
  nodeCount,
  workload,
  clientCount,
  storage,
  faults,
}: ChaosOptions): string {
  return [
    `npm run chaos -- --seed ${seed} --minutes ${seconds / 60} --nodes ${nodeCount}`,
    `--workload ${workload} --clients ${clientCount} --storage ${storage}`,
    ...(faults === null ? [] : [`--faults ${faults.join(',')}`]),
  ].join(' ');
}

function numberOf(
  text: string | undefined,
  bounds: { readonly name: string; readonly fallback: number; readonly min: number; readonly max: number },
): number {
  const value = text === undefined ? bounds.fallback : Number(text);
  if (!(value >= bounds.min && value <= bounds.max)) {
    throw new RangeError(`--${bounds.name} is a number from ${bounds.min} to ${bounds.max}`);
  }
  return value;
}

function oneOf<Name extends string>(flag: string, text: string, names: readonly Name[]): Name {
  const found = names.find((name) => name === text);
  if (found === undefined) {
    throw new RangeError(`--${flag} is ${names.join(' or ')}`);
  }
  return found;
}

function builtCheckout(folder: string, workload: WorkloadKind): string {
  const packages = ['packages/client/dist', ...(workload === 'holders' ? ['packages/cli/dist'] : [])];
  const missing = ['dist', ...packages].find((path) => !existsSync(resolve(folder, path)));
  if (missing !== undefined) {
    throw new RangeError(`${folder} has no ${missing}: run npm run build && npm run build:packages there`);
  }
  return resolve(folder);
}

function faultKind(text: string): FaultKind {
  const found = faultKinds.find((kind) => kind === text);
  if (found === undefined) {
    throw new RangeError(`there is no fault ${text}`);
  }
  return found;
}
