import { once } from 'node:events';
import { CommandFailure, exitCodes } from './exit-codes.js';

/** Whether to ask a question that scripts do not get. One that redirects any of the streams could not show it, or answer it. */
export function shouldAsk({ yes, dryRun }: { readonly yes?: boolean; readonly dryRun?: boolean }): boolean {
  // Nothing more can be read after a value that was typed for `-`.
  const canAnswer = process.stdin.isTTY && process.stdin.readable;
  return yes !== true && dryRun !== true && canAnswer && process.stdout.isTTY && process.stderr.isTTY;
}

/** Asks at the terminal. @throws CommandFailure unless the answer is yes. */
export async function confirm(warning: string, signal?: AbortSignal): Promise<void> {
  if (!process.stdin.isTTY) {
    throw new CommandFailure(`${warning} Add --yes to confirm.`, exitCodes.wrongUse);
  }
  const { createInterface } = await import('node:readline/promises');
  const prompt = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C rejects the question, and Ctrl-D leaves it without an answer.
  const answer = await Promise.race([
    prompt.question(`${warning} Type yes to continue: `, { signal }).catch(() => ''),
    once(prompt, 'close').then(() => ''),
  ]);
  prompt.close();
  if (answer.trim() !== 'yes') {
    throw new CommandFailure('Nothing was changed.', exitCodes.refused);
  }
}
