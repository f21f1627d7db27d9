import { parseAddress } from '../../../shared/lib/address.js';
import { SettingsError } from '../values/messages.js';
import { commonSettings } from './common-settings.js';
import { flagOf, settingTable } from './settings.js';
import type { NumberName, SettingName, Settings } from './settings.js';

interface Relation {
  readonly larger: NumberName;
  /** `larger` is at least this many times `smaller`, or above it. */
  readonly times: number;
  readonly smaller: NumberName;
  readonly isAbove?: true;
  readonly reason: string;
}

/** What holds between settings. Those that are not given are changed until it does: see {@link withFollowing}. */
export const settingRelations: readonly Relation[] = [
  { larger: 'heartbeatIntervalMs', times: 1, smaller: 'tickMs', reason: 'heartbeats are counted in ticks' },
  {
    larger: 'electionTimeoutMs',
    times: 2,
    smaller: 'heartbeatIntervalMs',
    isAbove: true,
    reason: 'one late heartbeat must not start an election',
  },
  { larger: 'bodyBytesMax', times: 1, smaller: 'valueBytesMax', reason: 'a value arrives in a body' },
  { larger: 'frameBytesMax', times: 2, smaller: 'bodyBytesMax', reason: 'a write travels in one message' },
  { larger: 'frameBytesMax', times: 2, smaller: 'appendBytesMax', reason: 'entries travel in one message' },
  { larger: 'proposalsPendingBytesMax', times: 2, smaller: 'bodyBytesMax', reason: 'one write must fit' },
  { larger: 'httpRequestBytesMax', times: 1, smaller: 'bodyBytesMax', reason: 'one body must fit' },
  { larger: 'outboxBytesMax', times: 1, smaller: 'frameBytesMax', reason: 'one message must fit' },
  { larger: 'logBytesMax', times: 2, smaller: 'proposalsPendingBytesMax', reason: 'waiting writes are in the log' },
  { larger: 'logBytesMax', times: 2, smaller: 'snapshotBytes', reason: 'a log that is half full starts a snapshot' },
  {
    larger: 'httpRequestTimeoutMs',
    times: 1,
    smaller: 'httpHeaderTimeoutMs',
    reason: 'the headers are part of the request',
  },
];

const defaultElectionTimeoutMs = commonSettings['Timeouts and limits'].electionTimeoutMs.default;

/**
 * Changes the defaults of settings that were not given to fit those that were.
 *
 * The election timeout is never changed: it has to be the same on every member.
 */
export function withFollowing(settings: Settings, isGiven: (name: SettingName) => boolean): Settings {
  const values: Settings & Record<NumberName, number> = { ...settings };
  const follows = (name: NumberName): boolean => name !== 'electionTimeoutMs' && !isGiven(name);
  for (const setting of settingTable) {
    if (setting.kind === 'integer' && setting.withElectionTimeout !== undefined && !isGiven(setting.name)) {
      const scaled = (setting.default * settings.electionTimeoutMs) / defaultElectionTimeoutMs;
      const least = setting.withElectionTimeout === 'scales' ? setting.min : setting.default;
      values[setting.name as NumberName] = Math.min(setting.max, Math.max(least, Math.round(scaled)));
    }
  }
  for (const { larger, times, smaller } of settingRelations) {
    if (follows(larger)) {
      values[larger] = Math.max(values[larger], times * values[smaller]);
    }
  }
  // What is still too small was given, so what it has to hold becomes smaller.
  for (const { larger, times, smaller } of settingRelations.toReversed()) {
    if (follows(smaller)) {
      values[smaller] = Math.min(values[smaller], Math.floor(values[larger] / times));
    }
  }
  return values;
}

/** @throws SettingsError for the first settings that do not fit together. */
export function checkSettingRelations(settings: Settings): void {
  const broken = settingRelations.find(({ larger, times, smaller, isAbove }) => {
    const least = times * settings[smaller];
    return settings[larger] < least || (isAbove === true && settings[larger] === least);
  });
  if (broken !== undefined) {
    const { larger, smaller, reason } = broken;
    const shown = (name: NumberName): string => `${flagOf(name)} (${settings[name]})`;
    throw new SettingsError(`${shown(larger)} takes ${boundOf(broken)}${shown(smaller)}: ${reason}`);
  }
  checkJoining(settings);
  checkSecrets(settings);
  const { haddr, raddr, removeDeadAfterMs, electionTimeoutMs } = settings;
  // A node that restarts must not be taken for dead.
  if (removeDeadAfterMs > 0 && removeDeadAfterMs < 10 * electionTimeoutMs) {
    throw new SettingsError(
      `--remove-dead-after-ms takes 0, or at least 10 times --election-timeout-ms (${10 * electionTimeoutMs})`,
    );
  }
  if (sameAddress(haddr, raddr)) {
    throw new SettingsError(`--haddr and --raddr take two addresses, not ${haddr} twice`);
  }
}

/** How much larger the one setting is, to be followed by the flag of the other. */
export function boundOf({ times, isAbove }: Relation): string {
  return `${isAbove === true ? 'more than' : 'at least'} ${times === 1 ? '' : `${times} times `}`;
}

/** Secrets travel in a header. Short ones can be guessed. */
function checkSecrets({ rootTokenFile, joinTokenFile, rootTokenReset, tokenMode, jwtIssuers }: Settings): void {
  const given = { '--root-token-file': rootTokenFile, '--join-token-file': joinTokenFile };
  const [wrong] =
    Object.entries(given).find(([, secret]) => secret !== null && !/^[\x21-\x7e]{32,512}$/.test(secret)) ?? [];
  if (wrong !== undefined) {
    throw new SettingsError(
      `${wrong} takes a file with 32 to 512 letters, digits and symbols without spaces, such as "openssl rand -hex 32" prints`,
    );
  }
  if (rootTokenReset && rootTokenFile === null) {
    throw new SettingsError('--root-token-reset takes the new root token from a file: add --root-token-file');
  }
  if (tokenMode === 'require' && rootTokenFile === null) {
    throw new SettingsError('--token-mode require protects nothing without a root token: add --root-token-file');
  }
  if (jwtIssuers !== null && (rootTokenFile ?? joinTokenFile) === null) {
    throw new SettingsError('--jwt-issuers protects nothing without a root token: add --root-token-file');
  }
}

/** Some settings are only for a node that joins. */
function checkJoining({ join, learner, replace, bootstrapExpect }: Settings): void {
  const given = learner ? '--learner' : replace ? '--replace' : bootstrapExpect > 1 ? '--bootstrap-expect' : null;
  if (given !== null && join.length === 0) {
    throw new SettingsError(`${given} is for a node that joins others: add --join`);
  }
  if (bootstrapExpect > 0 && (learner || replace)) {
    throw new SettingsError('--bootstrap-expect is for a voter of a new cluster: leave out --learner and --replace');
  }
}

function sameAddress(left: string, right: string): boolean {
  const [a, b] = [parseAddress(left), parseAddress(right)];
  return a !== null && b !== null && a.port === b.port && a.host.toLowerCase() === b.host.toLowerCase();
}
