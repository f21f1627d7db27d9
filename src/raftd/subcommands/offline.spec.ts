import { ConsoleLogger, Logger } from '@nestjs/common';
import { afterEach, expect, it, jest } from '@jest/globals';
import { acceptedOf } from '../../../test/support/config/loaded.js';
import { damagedData } from '../../consensus/callers/consensus.errors.js';
import { corrupt, newerVersion } from '../../storage/errors/storage.errors.js';
import { runOffline } from './offline.js';

afterEach(() => {
  process.exitCode = 0;
  jest.restoreAllMocks();
});

it.each([
  ['Restore', 'restore into an empty one'],
  ['Recover', 'recover another member'],
] as const)('%s does not advise joining a cluster if the data are unusable', async (name, remedy) => {
  jest.spyOn(Logger, 'overrideLogger').mockReturnValue(undefined);
  const fatal = jest.spyOn(ConsoleLogger.prototype, 'fatal').mockReturnValue();
  for (const error of [corrupt('a page'), damagedData('an entry'), newerVersion('the log')]) {
    await runOffline(name, acceptedOf(['./unused']).settings, () => Promise.reject(error));
    expect(fatal).toHaveBeenLastCalledWith(expect.stringContaining(remedy), name);
    expect(fatal).toHaveBeenLastCalledWith(expect.not.stringContaining('-join'), name);
    expect(process.exitCode).toBe(5);
  }
});
