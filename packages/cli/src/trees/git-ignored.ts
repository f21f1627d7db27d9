import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { realpath } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { promisify } from 'node:util';
import { treeLimits } from '../documents/limits.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { counted } from '../output/output.js';
import { GitignoreFiles } from './gitignore-files.js';

const namesShownMax = 10;
const gitTimeoutMs = 30_000;
const envFile = /^\.env(?:\.(?!(?:example|sample|template)$).*)?$/s;

/**
 * What Git ignores is often secret. Where Git cannot tell, `.env` files and those that a `.gitignore` names are suspected.
 * Skipping them instead would leave their keys stale, or prune them.
 *
 * @param files - Paths relative to the directory.
 * @throws CommandFailure if any file is such a one, or links to one.
 */
export async function refuseIgnoredFiles(directory: string, files: readonly string[]): Promise<void> {
  const root = await realpath(directory);
  const targets = await Promise.all(files.map((file) => realpath(join(root, file))));
  const { ignored, isComplete } = await ignoredBelow(root, targets);
  const patterns = new GitignoreFiles(root);
  const isSuspect = (path: string): boolean =>
    pathsUpTo(root, path).some((each) => ignored.has(each)) ||
    (!isComplete && (envFile.test(basename(path)) || patterns.ignores(path)));
  const suspects = files.filter((file, index) =>
    new Set([join(root, file), targets[index] ?? root]).values().some(isSuspect),
  );
  if (suspects.length > 0) {
    const names = suspects.slice(0, namesShownMax).map((file) => JSON.stringify(file));
    throw new CommandFailure(
      `${directory} has ${counted(suspects.length, 'file')} that ${isComplete ? 'Git ignores' : 'may hold secrets'}: ${names.join(', ')}${suspects.length > names.length ? ' and more' : ''}. Leave files out with --exclude PATTERN, or import them with --include-ignored. Nothing was changed.`,
      exitCodes.wrongUse,
    );
  }
}

/** Git does not look into a submodule or another nested repository, so each is asked by itself. */
async function ignoredBelow(
  root: string,
  files: readonly string[],
): Promise<{ readonly ignored: ReadonlySet<string>; readonly isComplete: boolean }> {
  const folders = new Set([root, ...files.flatMap((file) => pathsUpTo(root, dirname(file)))]);
  const answers: (readonly string[] | null)[] = [];
  for (const folder of folders) {
    if (folder === root || existsSync(join(folder, '.git'))) {
      answers.push(await ignoredByGit(folder));
    }
  }
  return { ignored: new Set(answers.flatMap((paths) => paths ?? [])), isComplete: !answers.includes(null) };
}

/** The path and its ancestors below the root. */
function pathsUpTo(root: string, path: string): string[] {
  return path.length > root.length ? [path, ...pathsUpTo(root, dirname(path))] : [];
}

/** Absolute paths; null if Git is missing or fails. */
async function ignoredByGit(directory: string): Promise<readonly string[] | null> {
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
  // Git sets these for its hooks, and would take the directory for the top of that repository.
  const env = { ...process.env, GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
  try {
    const { stdout } = await promisify(execFile)('git', args, { ...limits, env });
    return stdout.split('\0').flatMap((path) => (path === '' ? [] : resolve(directory, path)));
  } catch {
    return null;
  }
}
