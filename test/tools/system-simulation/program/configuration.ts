import { isDeepStrictEqual } from 'node:util';
import type { LiveConfig } from '../../../../packages/client/src/nestjs/index.js';
import { dataPrefix } from '../checks/watch-check.js';
import type { Program } from './program.js';

const prefix = `${dataPrefix}config/`;

/** `left` and `right` are written together with one value, which the schema does not check. It refuses a negative `limit`. */
type Settings = Partial<Record<'left' | 'right' | 'limit', number>>;

class InvalidSettings extends Error {}

/** Keeps a `LiveConfig`, and writes valid and invalid values for it. */
export function startConfiguration(program: Program): void {
  const { world, client } = program;
  program.repeat(2000, () => follow(program));
  program.repeatUntilQuiet(8000, () => {
    const value = world.dice.range(1, 1_000_000);
    return world.dice.pick<() => Promise<unknown>>([
      () => client.putMany({ [`${prefix}left`]: value, [`${prefix}right`]: value }),
      () => client.putMany({ [`${prefix}left`]: value, [`${prefix}right`]: value }),
      () => client.put(`${prefix}limit`, value),
      () => client.put(`${prefix}limit`, -value),
      () => client.delete(`${prefix}limit`),
    ])();
  });
}

async function follow(program: Program): Promise<void> {
  const config = await open(program);
  if (config === null) {
    return;
  }
  let announced = config.values;
  config.onChange((values) => {
    program.noteDelivery('a change of a configuration');
    announced = values;
    if (values.left !== values.right || !isValid(values)) {
      program.world.report.violate('configuration', `${program.name} got ${JSON.stringify(values)}`);
    }
  });
  program.finalChecks.add(() => {
    compare(program, config, announced);
  });
  await program.untilEnding();
  config.onApplicationShutdown();
}

/** @returns Null if the stored values are invalid, with which no application starts. */
async function open({ world, client }: Program): Promise<LiveConfig<Settings> | null> {
  const schema = (stored: unknown): Settings => {
    if (!isValid(stored as Settings)) {
      throw new InvalidSettings('The limit is negative.');
    }
    return stored as Settings;
  };
  const whenUnreachable = world.dice.pick(['fail', 'empty'] as const);
  class Config extends world.client.LiveConfig<Settings> {}
  try {
    return await Config.provide({ prefix, schema, whenUnreachable }).useFactory(client);
  } catch (error) {
    if (error instanceof InvalidSettings) {
      return null;
    }
    throw error;
  }
}

function compare({ world, name }: Program, { values, status }: LiveConfig<Settings>, announced: Settings): void {
  const { epoch, report } = world;
  const stored: Settings = Object.fromEntries(
    [...epoch.itemsAt(prefix)].map(([key, { value }]) => [key.slice(prefix.length), value]),
  );
  const expected = isValid(stored)
    ? [stored.left, stored.limit, 'active', undefined]
    : [stored.left, announced.limit, 'retrying', [`${prefix}limit`]];
  const found = [values.left, values.limit, status.state, status.withheldKeys];
  report.count(isValid(stored) ? 'configurationCompared' : 'configurationWithheld');
  if (!isDeepStrictEqual(found, expected)) {
    report.violate('configuration', `${name} has ${JSON.stringify(found)}, not ${JSON.stringify(expected)}`);
  }
  if (!isDeepStrictEqual(values, announced)) {
    report.violate('configuration', `${name} has ${JSON.stringify(values)}, which onChange did not announce`);
  }
}

function isValid({ limit = 0 }: Settings): boolean {
  return limit >= 0;
}
