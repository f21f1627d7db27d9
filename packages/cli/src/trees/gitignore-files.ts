import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import ignore from 'ignore';
import type { Ignore } from 'ignore';

/**
 * The `.gitignore` files of a checkout, for when Git is missing or refuses a checkout of another user. Unlike Git, they do not know which
 * files are tracked all the same.
 */
export class GitignoreFiles {
  private readonly top: string;
  private readonly byFolder = new Map<string, Ignore>();

  /** @param root - The files above it count only within a repository. */
  constructor(root: string) {
    this.top = repositoryOf(root) ?? root;
  }

  /** The nearest file with a matching pattern decides. */
  ignores(file: string, folder = dirname(file)): boolean {
    if (relative(this.top, folder).split(sep)[0] === '..') {
      return false;
    }
    const { ignored, unignored } = this.patternsOf(folder).test(relative(folder, file));
    return ignored || (!unignored && folder !== this.top && this.ignores(file, dirname(folder)));
  }

  private patternsOf(folder: string): Ignore {
    let patterns = this.byFolder.get(folder);
    if (patterns === undefined) {
      const file = join(folder, '.gitignore');
      const text = existsSync(file) ? readFileSync(file, 'utf8') : '';
      patterns = ignore({ ignoreCase: false, allowRelativePaths: true }).add(text);
      this.byFolder.set(folder, patterns);
    }
    return patterns;
  }
}

function repositoryOf(folder: string): string | null {
  if (existsSync(join(folder, '.git'))) {
    return folder;
  }
  return dirname(folder) === folder ? null : repositoryOf(dirname(folder));
}
