import { registerAs } from '@nestjs/config';
import type { ConfigFactoryKeyHost } from '@nestjs/config';
import type { SettingName, Settings } from '../platform/config/table/settings.js';

/** The rows of `config/table/` that consensus reads. */
const names = [
  'id',
  'haddr',
  'raddr',
  'bootstrapExpect',
  'tickMs',
  'electionTimeoutMs',
  'heartbeatIntervalMs',
  'dialBackoffMaxMs',
  'checksumIntervalMs',
  'appendBytesMax',
  'inflightBatchesMax',
  'promoteLagEntriesMax',
  'proposalsPendingMax',
  'proposalsPendingBytesMax',
  'readsPendingMax',
  'logBytesMax',
  'logKeepEntries',
  'snapshotEntries',
  'snapshotBytes',
  'memoryBytes',
  'storage',
  'dataDir',
  'storageReserveBytes',
  'postgresTimeoutMs',
] satisfies readonly SettingName[];

export type ConsensusSettings = Pick<Settings, (typeof names)[number]>;

/** Injection token of the {@link ConsensusSettings}, within the `ConsensusModule`. */
export const CONSENSUS_SETTINGS = Symbol('CONSENSUS_SETTINGS');

/** The configuration namespace of the `ConsensusModule`. */
export function consensusConfig(settings: Settings): ConfigFactoryKeyHost<ConsensusSettings> {
  return registerAs(
    'consensus',
    () => Object.fromEntries(names.map((name) => [name, settings[name]])) as ConsensusSettings,
  );
}
