import { execFileSync } from 'node:child_process';
import { closeSync, openSync, renameSync, writeFileSync } from 'node:fs';

/** Replaces a file with a named pipe, which blocks whoever opens it. @returns Puts a file there again, and releases the readers. */
export function hangFile(path: string): (content: string) => void {
  const draft = `${path}.draft`;
  execFileSync('mkfifo', [draft]);
  renameSync(draft, path);
  return (content) => {
    const pipe = openSync(path, 'r+');
    writeFileSync(draft, content);
    renameSync(draft, path);
    writeFileSync(pipe, content);
    closeSync(pipe);
  };
}
