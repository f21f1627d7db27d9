import { MalformedBytesError } from '../../../src/shared/lib/bytes.js';
import type { AppliedCommand, StateRestore } from '../../../src/consensus/ports/state-machine.port.js';
import type { LogIndex } from '../../../src/raft/index.js';
import type { IdempotencyLimits } from '../../../src/state-machine/index.js';
import { judgeByFirstRelease } from '../../support/state-machine/first-release.js';
import { SimStateMachine } from './sim-state-machine.js';

/** A snapshot begins with seven bytes that are always the same; the next one is its form. */
const formOffset = 7;

/** The store as a program of version 0.1.0 has it: it reads commands of format 1 and snapshots of form 1 alone. */
export class OlderStateMachine extends SimStateMachine {
  /**
   * @param chunkBytes - Longest chunk of a snapshot.
   * @param stop - Called instead of applying a command that only a later version can know. Ends the process.
   */
  constructor(
    limits: IdempotencyLimits,
    chunkBytes: number,
    private readonly stop: (index: LogIndex) => never,
  ) {
    super(limits, chunkBytes);
  }

  override apply(command: AppliedCommand): unknown {
    switch (judgeByFirstRelease(command.data)) {
      case 'applies':
        return super.apply(command);
      case 'skips':
        // No program takes an empty command for one: only the time of the log is noted.
        return super.apply({ ...command, data: new Uint8Array() });
      case 'stops':
        return this.stop(command.index);
    }
  }

  override startRestore(): StateRestore {
    const restore = super.startRestore();
    let isFirst = true;
    return {
      add: (chunk) => {
        if (isFirst && chunk[formOffset] !== 1) {
          throw new MalformedBytesError('version 0.1.0 reads snapshots of form 1 alone');
        }
        isFirst = false;
        restore.add(chunk);
      },
      verify: () => {
        restore.verify();
      },
      finish: () => {
        restore.finish();
      },
    };
  }

  override mayUseReserve(command: Uint8Array): boolean {
    return judgeByFirstRelease(command) === 'applies' && super.mayUseReserve(command);
  }
}
