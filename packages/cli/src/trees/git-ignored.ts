import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { treeLimits } from '../documents/limits.js';
import { counted } from '../output/output.js';
import type { Output } from '../output/output.js';

const namesShownMax = 10;
const gitTimeoutMs = 30_000;
const envFile = /(?:^|\/)\.env(?:\.[^/]*)?$/;

/** What Git ignores is often secret. Without Git or a repository, `.env` files are suspected. @param files - Relative paths. */
export async function warnOfIgnoredFiles(directory: string, files: readonly string[], output: Output): Promise<void> {
  const ignored = await ignoredByGit(directory);
  const suspects = files.filter((file) => ignored?.has(file) ?? envFile.test(file));
  if (suspects.length > 0) {
    const reason = ignored === null ? 'may hold secrets' : 'Git ignores';
    const names = suspects.slice(0, namesShownMax).map((file) => JSON.stringify(file));
    output.note(
      `Warning: the import includes ${counted(suspects.length, 'file')} that ${reason}: ${names.join(', ')}${suspects.length > names.length ? ' and more' : ''}. Leave files out with --exclude PATTERN.`,
    );
  }
}

async function ignoredByGit(directory: string): Promise<ReadonlySet<string> | null> {
  // A repository's own settings could name a program as its file system monitor.
  const args = [
    '-C',
    directory,
    '-c',
    'core.fsmonitor=',
    'ls-files',
    '-z',
    '--others',
    '--ignored',
    '--exclude-standard',
  ];
  const limits = { timeout: gitTimeoutMs, maxBuffer: treeLimits.mebibytesMax * 2 ** 20 };
  try {
    const { stdout } = await promisify(execFile)('git', args, limits);
    return new Set(stdout.split('\0'));
  } catch {
    return null;
  }
}
