import { DiscoveryCheck, servicePrefix } from '../checks/discovery-check.js';
import type { World } from '../world.js';
import type { Program } from './program.js';

/** What the administrator writes over an instance. A registration that reclaims its key keeps this value. */
export const editedValue = 'edited';

/** Registers the program as an instance of a service, and keeps a list of all instances. Each is repeated only if it fails to start. */
export function startRegistry(program: Program): void {
  program.repeat(2000, () => register(program));
  program.repeat(2000, () => discover(program));
}

/** Call it at the end. Only an instance that was edited shortly before its program ended may outlive it. */
export function requireLiveInstances({ epoch, report, runningPrograms }: World): void {
  for (const [key, { value }] of epoch.itemsAt(servicePrefix)) {
    const hasLease = 'lease' in (epoch.store.read().keyspace.lifetimeOf(key) ?? {});
    const isRunning = runningPrograms.some(({ name }) => key.startsWith(`${servicePrefix}${name}.`));
    if (isRunning ? !hasLease : value !== editedValue) {
      report.violate('registration', `${key} ${isRunning ? 'has no lease' : 'has outlived its program'}`);
    }
  }
}

async function register(program: Program): Promise<void> {
  const { world, client, process, name } = program;
  const { dice, report } = world;
  const options = {
    id: process.uniqueId(),
    ttl: dice.pick(['3s', '6s']),
    signal: program.signal(),
    onError: () => undefined,
  };
  // The values count up. A change that has failed may still have happened.
  let [confirmed, attempted] = [0, 0];
  const registration = await client.register(servicePrefix, 0, options);
  program.repeatUntilQuiet(60_000, async () => {
    attempted += 1;
    await registration.setValue(attempted).catch((error: unknown) => {
      if (world.client.hasCode(error, 'CONDITION_FAILED') && error.status === null) {
        report.violate('registration', `${name} reports that another instance has its unique id`);
      }
      throw error;
    });
    confirmed = attempted;
    report.count('instanceChanged');
  });
  program.finalChecks.add(() => {
    const { key, status } = registration;
    const stored = world.epoch.itemsAt(key).get(key)?.value;
    const isCurrent = stored === editedValue || Number(stored) >= confirmed;
    report.count('registrationCompared');
    if (!isCurrent || status.state !== 'active') {
      report.violate('registration', `${name} is ${status.state} with ${confirmed}, and listed with ${String(stored)}`);
    }
  });
  await program.untilEnding();
}

async function discover(program: Program): Promise<void> {
  const signal = program.signal();
  const check = new DiscoveryCheck(program.world, program.name);
  const onError = check.noteInterruption.bind(check);
  const discovery = await program.client.discover(servicePrefix, { signal, onError });
  check.take(discovery.instances);
  discovery.onChange((instances) => {
    program.noteDelivery('a list of instances', signal);
    check.take(instances);
  });
  program.finalChecks.add(check.requireCaughtUp.bind(check, discovery));
  await program.untilEnding();
}
