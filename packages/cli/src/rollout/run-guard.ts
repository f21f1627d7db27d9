import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ConnectionOptions } from '../connection.js';
import { Guard } from './guard.js';
import type { Plan, Release } from './plan.js';
import { HttpPods } from './pods.js';

/** @param directory - The mounted ConfigMap; empty before the first installation. */
export async function runGuard(planJson: string, directory: string, flags: ConnectionOptions): Promise<void> {
  const plan = JSON.parse(planJson) as Plan;
  const log = (line: string): void => void process.stdout.write(`${line}\n`);
  const deployed = readDeployed(directory);
  if (deployed === null) {
    log('Nothing is deployed yet.');
    return;
  }
  const pods = new HttpPods(plan, deployed, flags);
  await new Guard(plan, deployed, { pods, log, sleep, now: () => performance.now() }).run();
}

function readDeployed(directory: string): Release | null {
  const file = join(directory, 'release.json');
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Release) : null;
}
