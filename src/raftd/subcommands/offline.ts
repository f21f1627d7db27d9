import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import type { Settings } from '../../platform/config/table/settings.js';
import type { Stores } from '../../consensus/start/load-state.js';
import { exitCodeOf } from '../exit-codes.js';
import { replaceAdvice } from '../../shared/rules/replace-advice.js';
import { createLogger } from '../../platform/process/node-logger.js';
import { LogStore } from '../../consensus/ports/log-store.port.js';
import { SnapshotStore } from '../../consensus/ports/snapshot-store.port.js';
import { StorageModule } from '../../storage/storage.module.js';
import type { StorageOptions } from '../../storage/storage.config.js';

/** For data that cannot be used. Whoever runs these commands has no cluster that the node could join. */
const remedies = {
  Restore: 'set this data directory or schema aside, and restore into an empty one',
  Recover: 'recover another member, or run raftd restore with a backup and an empty directory or schema',
} as const;

/** Runs `work` on the data of a stopped node. If it fails, the process logs one line and ends with the exit code for it. */
export async function runOffline(
  name: keyof typeof remedies,
  settings: Settings,
  work: (logger: Logger) => Promise<void>,
): Promise<void> {
  const output = createLogger(settings);
  Logger.overrideLogger(output);
  try {
    await work(new Logger(name));
  } catch (error) {
    const { exitCode, line } = exitCodeOf(error);
    output.fatal(line.replace(replaceAdvice, remedies[name]), name);
    process.exitCode = exitCode;
  }
}

/** Opens the stores of a node for `work`. @throws StorageError if another process uses them. */
export async function withStores<T>(options: StorageOptions, work: (stores: Stores) => Promise<T>): Promise<T> {
  // oxlint-disable-next-line typescript/no-unsafe-class-instance-assignment -- Nest reads a plain object
  const context = await NestFactory.createApplicationContext(StorageModule.register(options), { abortOnError: false });
  try {
    return await work({ log: context.get(LogStore), snapshots: context.get(SnapshotStore) });
  } finally {
    await context.close();
  }
}
