import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';

/** The cluster usually runs on this machine. With more scenarios than cores, its pods wait seconds for a CPU. */
const defaultJobs = Math.min(3, availableParallelism());

export const usage = `Usage: npm run test:kubernetes -- --context NAME --image NAME:TAG [options] [scenario...]

  --context NAME             kubectl context of the cluster; the current context is never used
  --image NAME:TAG           image of this checkout, available to the cluster
  --previous-image NAME:TAG  image of the previous release
  --previous-chart FOLDER    chart of the previous release
  --host-address IP          address at which pods reach this machine, for Postgres and SeaweedFS
  --dns-pid PID              process of the cluster's only DNS server; adds the scenario that freezes it
  --pause-ms-max MS          longest pause that a planned operation may cause (default: 2000)
  --jobs COUNT               scenarios that run at the same time (default: one per core, at most 3)
  --keep                     keep the namespace of a failed scenario

Needs kubectl, helm, bash, age, curl, openssl and psql on the PATH, Postgres, and SeaweedFS (weed on the PATH, or WEED).`;

export interface Options {
  readonly context: string;
  readonly image: string;
  /** Empty if not given, like the next three. */
  readonly 'previous-image': string;
  readonly 'previous-chart': string;
  readonly 'host-address': string;
  readonly 'dns-pid': string;
  readonly pauseMsMax: number;
  readonly jobs: number;
  readonly keep: boolean;
  readonly scenarios: readonly string[];
}

/** @throws Error that says what is missing or wrong. */
export function readOptions(args: string[]): Options {
  const text = { type: 'string', default: '' } as const;
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      context: text,
      image: text,
      'previous-image': text,
      'previous-chart': text,
      'host-address': text,
      'dns-pid': text,
      'pause-ms-max': { type: 'string', default: '2000' },
      jobs: { type: 'string', default: String(defaultJobs) },
      keep: { type: 'boolean', default: false },
    },
  });
  if (values.context === '' || values.image === '') {
    throw new Error('--context and --image are required');
  }
  splitImage(values.image);
  const positive = (name: 'pause-ms-max' | 'jobs' | 'dns-pid'): number => {
    if (!/^[1-9]\d*$/.test(values[name])) {
      throw new Error(`--${name} takes a positive whole number`);
    }
    return Number(values[name]);
  };
  if (values['dns-pid'] !== '') {
    // Zero or less would signal many processes.
    positive('dns-pid');
  }
  return { ...values, pauseMsMax: positive('pause-ms-max'), jobs: positive('jobs'), scenarios: positionals };
}

/** The variables by which the manual names an image. */
export function splitImage(image: string): { readonly REPOSITORY: string; readonly TAG: string } {
  const [, repository, tag] = /^([\w.:/-]+):([\w.-]+)$/.exec(image) ?? [];
  if (repository === undefined || tag === undefined) {
    throw new Error(`${image} is not NAME:TAG`);
  }
  return { REPOSITORY: repository, TAG: tag };
}
