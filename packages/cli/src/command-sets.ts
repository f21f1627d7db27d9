import type { Command } from 'commander';
import { addKeyCommands } from './commands/keys.js';

/** The commands that one module adds. Compiling and defining all of them would take longer than a short command runs. */
interface CommandSet {
  /** The heading in the help. */
  readonly group: string;
  /** The commands and aliases that run without the other sets. Any other word loads all sets. */
  readonly names: readonly string[];
  readonly load: () => Promise<(program: Command) => void>;
}

/** In the order of the help. */
export const commandSets: readonly CommandSet[] = [
  {
    group: 'Keys:',
    names: ['get', 'put', 'set', 'increment', 'incr', 'del', 'delete', 'rm', 'erase', 'ls', 'list', 'history'],
    // Part of every start: most other sets share its modules, which would otherwise be a file each.
    load: () => Promise.resolve(addKeyCommands),
  },
  { group: 'Keys:', names: ['cp', 'mv'], load: async () => (await import('./commands/copy.js')).addCopyCommands },
  { group: 'Keys:', names: ['watch', 'txn'], load: async () => (await import('./commands/watch.js')).addWatchCommands },
  {
    group: 'Configuration:',
    names: ['config', 'rollback'],
    load: async () => (await import('./commands/config.js')).addConfigCommands,
  },
  {
    group: 'Configuration:',
    names: ['schema'],
    load: async () => (await import('./commands/schema.js')).addSchemaCommands,
  },
  {
    group: 'Locks and jobs:',
    names: ['lock', 'elect'],
    load: async () => (await import('./commands/lock.js')).addLockCommands,
  },
  {
    group: 'Locks and jobs:',
    names: ['locks'],
    load: async () => (await import('./commands/locks.js')).addLockListCommand,
  },
  {
    group: 'Locks and jobs:',
    names: ['lease'],
    load: async () => (await import('./commands/lease.js')).addLeaseCommands,
  },
  { group: 'Locks and jobs:', names: ['jobs'], load: async () => (await import('./commands/jobs.js')).addJobCommands },
  {
    group: 'Other languages:',
    names: ['proxy'],
    load: async () => (await import('./commands/proxy.js')).addProxyCommand,
  },
  {
    group: 'Cluster:',
    names: ['status', 'recovery', 'recover'],
    load: async () => (await import('./commands/status.js')).addStatusCommands,
  },
  {
    group: 'Cluster:',
    names: ['member', 'members'],
    load: async () => (await import('./commands/members.js')).addMemberCommands,
  },
  {
    group: 'Cluster:',
    names: ['leader', 'level'],
    load: async () => (await import('./commands/leader.js')).addLeaderCommands,
  },
  {
    group: 'Cluster:',
    names: ['prepare-rollout', 'sync-tokens'],
    load: async () => (await import('./commands/rollout.js')).addRolloutCommand,
  },
  { group: 'Cluster:', names: ['token'], load: async () => (await import('./commands/token.js')).addTokenCommands },
  {
    group: 'Cluster:',
    names: ['du', 'limit', 'limits'],
    load: async () => (await import('./commands/usage.js')).addUsageCommands,
  },
  {
    group: 'Data:',
    names: ['backup', 'backups', 'restore'],
    load: async () => (await import('./commands/backup.js')).addBackupCommands,
  },
  {
    group: 'Data:',
    names: ['import', 'export'],
    load: async () => (await import('./commands/move.js')).addMoveCommands,
  },
  // Completion offers the commands of all sets.
  { group: 'Shell:', names: [], load: async () => (await import('./completion.js')).addCompletion },
];
