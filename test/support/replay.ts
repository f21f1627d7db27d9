/** Call this before a run, so that the command is also printed if the run hangs or crashes. */
export function printReplay(command: string): void {
  process.stderr.write(`Replay with: ${command}\n`);
}
