import { once } from 'node:events';
import type { Context } from './command.js';
import { CommandFailure, exitCodes } from './exit-codes.js';
import type { Output } from './output/output.js';
import { isAttended } from './output/terminal.js';

export interface ConfirmFlags {
  readonly yes?: boolean;
  readonly dryRun?: boolean;
}

/** Collects the reasons why a write may not do what its author means, so that one question covers them all. */
export class Doubts implements Pick<Output, 'note'> {
  private hasAny = false;

  constructor(private readonly context: Context<ConfirmFlags>) {}

  /** Prints the warning at once, also in a dry run and with `--yes`. */
  note(warning: string): void {
    this.hasAny = true;
    this.context.output.note(warning);
  }

  /** As {@link note}, for what is often intended. Only a person is asked, and a script goes on. */
  suspect(warning: string): void {
    this.hasAny ||= canAsk();
    this.context.output.note(warning);
  }

  get needAnswer(): boolean {
    const { yes, dryRun } = this.context.options;
    return this.hasAny && yes !== true && dryRun !== true;
  }

  /** Call it before the first write. @throws as {@link confirm} does. */
  async settle(): Promise<void> {
    if (this.needAnswer) {
      await confirm('Nothing is written unless you accept the warnings above.');
    }
  }
}

/** Asks at the terminal, and refuses where nobody could see or answer the question. @throws CommandFailure unless the answer is yes. */
export async function confirm(warning: string, signal?: AbortSignal): Promise<void> {
  if (!canAsk()) {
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

/** Whether somebody can see and answer a question. */
function canAsk(): boolean {
  // Nothing more can be read after a value that was typed for `-`.
  return isAttended(process.stdin) && process.stdin.readable && isAttended(process.stderr);
}
