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
  const deployed = readDeployed(directory, plan.target);
  if (deployed === null) {
    log('Nothing is deployed yet.');
    return;
  }
  const pods = new HttpPods(plan, deployed, flags);
  await new Guard(plan, deployed, { pods, log, sleep, now: () => performance.now() }).run();
}

function readDeployed(directory: string, target: Release): Release | null {
  const [release, count] = [join(directory, 'release.json'), join(directory, 'members')];
  if (existsSync(release)) {
    return JSON.parse(readFileSync(release, 'utf8')) as Release;
  }
  if (!existsSync(count)) {
    return null;
  }
  // Charts before 0.3.0 record only the member count, and their pod template always differs.
  const members = Number(readFileSync(count, 'utf8'));
  return { ...target, members, replicas: members, podTemplate: '' };
}
