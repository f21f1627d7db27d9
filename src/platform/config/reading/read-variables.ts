import { configOption, settingTable } from '../table/settings.js';
import type { Setting, SettingName } from '../table/settings.js';
import { adviceForName } from '../suggestions/other-names.js';
import { SettingsError, quoteUnlessPlain } from '../values/messages.js';
import type { SettingsNote } from '../values/messages.js';
import { notASetting } from './read-arguments.js';
import type { Given } from './read-arguments.js';

/** The variables of a process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** Variables for the tests of this program. */
const TEST_VARIABLE = /^RAFTDB_(?:TEST_.*|VECTORS)$/;

/** Variables of `raftctl`, and what it tells the commands that it runs. */
const COMMAND_LINE_VARIABLE = /^RAFTDB_(?:ENDPOINTS|TOKEN|TOKEN_FILE|CACERT|CERT|KEY|PROFILE|TIMEOUT|LOCK|FENCE)$/;

/** Variables that Kubernetes sets in every pod if there is a Service whose name starts with raftdb. */
const SERVICE_LINK = /^RAFTDB_(?:\w+_)?(?:SERVICE_HOST|SERVICE_PORT(?:_\w+)?|PORT_\d+_(?:TCP|UDP|SCTP)(?:_\w+)?)$/;
const SERVICE_LINK_URL = /^(?:tcp|udp|sctp):\/\//;

/**
 * How the Helm chart sets `--postgres-schema-preferred`. Charts of 0.8.0 use this name, although it looks like a
 * {@link SERVICE_LINK}, and a node that ignored it could start empty beside its data.
 */
const CHART_SCHEMA_VARIABLE = 'RAFTDB_POSTGRES_SCHEMA_PREFERRED_SERVICE_HOST';

/** Wrong beginnings of our variables: the name of the program, or lower case. */
const NEAR_PREFIX = /^(RAFTDB|RAFTD|RAFT_DB|RAFT)[_.-]+(.+)$/i;

/** @throws SettingsError for a variable that starts with `RAFTDB_` and names no setting. */
export function readVariables(env: Environment): Map<SettingName, Given> {
  const given = new Map<SettingName, Given>();
  const chartSchema = env[CHART_SCHEMA_VARIABLE];
  if (chartSchema !== undefined) {
    given.set('postgresSchemaPreferred', { source: CHART_SCHEMA_VARIABLE, text: chartSchema });
  }
  for (const [name, text] of Object.entries(env)) {
    const setting = text === undefined ? null : settingOfVariable({ name, text });
    if (setting !== null && text !== undefined) {
      given.set(setting.name, { source: name, text });
    }
  }
  return given;
}

/** Null for a variable that is not meant as a setting. `place` is `FILE:LINE`. @throws as {@link readVariables} does. */
export function settingOfVariable({
  name,
  text,
  place,
}: {
  readonly name: string;
  readonly text: string;
  readonly place?: string;
}): Setting | null {
  if (!name.startsWith('RAFTDB_') || name === configOption.env || isOfOthers(name, text)) {
    return null;
  }
  const setting = settingTable.find((candidate) => candidate.env === name);
  if (setting === undefined) {
    throw new SettingsError(notASetting(name, 'env', place));
  }
  return setting;
}

/** Warns of variables that were probably meant for this program. They are no error, since they may belong to another one. */
export function notesOfNearVariables(env: Environment): readonly SettingsNote[] {
  return Object.entries(env).flatMap(([name, text = '']): readonly SettingsNote[] => {
    const [, prefix = '', rest = ''] = NEAR_PREFIX.exec(name) ?? [];
    const ours = `RAFTDB_${rest.toUpperCase().replace(/[^A-Z\d]+/g, '_')}`;
    const isSetting = settingTable.some(({ env: known }) => known === ours);
    // Other programs have Raft in their names too.
    const isUnrelated = !isSetting && prefix.toUpperCase() === 'RAFT';
    if (rest === '' || name.startsWith('RAFTDB_') || isOfOthers(ours, text) || isUnrelated) {
      return [];
    }
    const advice = isSetting ? `; did you mean ${ours}?` : adviceForName(ours, 'env');
    return [{ level: 'warn', text: `${quoteUnlessPlain(name)} is not read: variables start with RAFTDB_${advice}` }];
  });
}

/** Whether the variable belongs to something else although its name starts like ours. */
function isOfOthers(name: string, text: string): boolean {
  const isLink = SERVICE_LINK.test(name) || (name.endsWith('_PORT') && SERVICE_LINK_URL.test(text));
  return isLink || TEST_VARIABLE.test(name) || COMMAND_LINE_VARIABLE.test(name);
}
