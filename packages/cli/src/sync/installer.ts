import { existsSync } from 'node:fs';
import { durationMs } from '../../../client/src/duration.js';
import type { Item } from '../../../client/src/index.js';
import { endings } from '../command.js';
import type { Context } from '../command.js';
import { KeySchemas } from '../config/key-schemas.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { inLine } from '../output/escape.js';
import { Check, Rejection } from './check.js';
import { ProgramFailure, runProgram } from './run-program.js';
import { fileContentOf, updateFile } from './synced-file.js';
import type { Update } from './synced-file.js';

export interface SyncFlags {
  readonly out: string;
  readonly check?: string;
  readonly mode?: number;
  readonly once?: boolean;
  readonly killAfter: string;
}

/** Takes one value at a time through the steps of `config sync`: the check, the file and the command. */
export class Installer {
  private readonly killAfterMs: number;
  private readonly check: Check | undefined;
  private hasAccepted = false;
  /** True at the start even if the file is current: an earlier raftctl may have been stopped before it ran the command. */
  private isReloadDue = true;
  private hasLastCheckFailed = false;

  constructor(
    private readonly context: Context<SyncFlags>,
    private readonly command: readonly string[],
  ) {
    const { killAfter, check } = context.options;
    this.killAfterMs = durationMs('--kill-after', killAfter);
    this.check = check === undefined ? undefined : new Check(check);
  }

  /** After a failure, it can be called again with the same item. */
  async install(item: Item, signal: AbortSignal): Promise<void> {
    try {
      this.accept(item, await this.update(item, signal));
    } catch (error) {
      throw error instanceof Rejection ? await this.reject(item, error, signal) : error;
    }
    await this.reloadIfDue(signal);
  }

  /** Runs the command, unless it has succeeded for the current file. */
  async reloadIfDue(signal: AbortSignal): Promise<void> {
    const { command, killAfterMs } = this;
    if (!this.hasAccepted || !this.isReloadDue || command.length === 0 || signal.aborted) {
      return;
    }
    const exitCode = await runProgram(command, { killAfterMs, signal });
    if (exitCode !== 0) {
      throw new ProgramFailure(`${String(command[0])} exited with ${String(exitCode)}.`);
    }
    this.isReloadDue = false;
  }

  private async update({ key, value }: Item, signal: AbortSignal): Promise<Update> {
    const { check, killAfterMs } = this;
    const { client, options } = this.context;
    const { out, mode } = options;
    if (check === undefined) {
      return updateFile(out, fileContentOf(value), { mode });
    }
    const concealed = await KeySchemas.load(client).then(
      (schemas) => schemas.conceals(key),
      () => true,
    );
    // A repeated signal would end raftctl before it has removed the candidate.
    const ignore = (): void => undefined;
    endings.forEach((name) => process.on(name, ignore));
    try {
      return await updateFile(out, fileContentOf(value), {
        mode,
        check: (candidate) => check.run(candidate, { killAfterMs, signal, concealed }),
      });
    } finally {
      endings.forEach((name) => process.off(name, ignore));
    }
  }

  private accept({ modRevision }: Item, { isReplaced, warnings }: Update): void {
    const { output, options } = this.context;
    // These are notes, because raftctl exits when the reader of its results leaves.
    if (isReplaced) {
      output.note(`Wrote ${inLine(options.out)} from revision ${modRevision}.`);
    } else if (this.hasLastCheckFailed) {
      output.note(`Revision ${modRevision} passed the check, and ${inLine(options.out)} already has its content.`);
    }
    for (const warning of warnings) {
      output.note(`Warning: ${inLine(warning)}`);
    }
    this.isReloadDue ||= isReplaced;
    this.hasAccepted = true;
    this.hasLastCheckFailed = false;
  }

  /** The failure is retried, because a check can depend on more than the value, such as a file that arrives later. */
  private async reject(item: Item, { message }: Rejection, signal: AbortSignal): Promise<CommandFailure> {
    const { output, options } = this.context;
    const state = existsSync(options.out) ? 'stays as it is' : 'was not created';
    const report = inLine(`Revision ${item.modRevision} failed the check: ${message} ${options.out} ${state}.`);
    if (options.once === true) {
      return new CommandFailure(report, exitCodes.refused);
    }
    this.hasLastCheckFailed = true;
    // A bad value must not end the retries of the command for the good one before it.
    await this.reloadIfDue(signal).catch((error: unknown) => {
      output.note(report);
      throw error;
    });
    return new ProgramFailure(report);
  }
}
