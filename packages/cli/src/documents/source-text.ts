import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { Output } from '../output/output.js';

/** One of the documents of a file. It is converted, and so checked, only if it is chosen. */
export interface SourceDocument {
  readonly offset: number;
  /** Whether the file has an empty document before it, which `--document` does not count. */
  readonly followsEmpty?: boolean;
  readonly toJson: (onBlank?: (blank: BlankMember) => void) => string;
}

/** A name without a value, which YAML reads as null. It is what remains of a section whose lines are commented out. */
export interface BlankMember {
  readonly offset: number | undefined;
  readonly path: readonly string[];
}

/** The text of a file, which reports problems with their line. A message never quotes a value, because it may be a secret. */
export class SourceText {
  readonly name: string;
  /** All of its lines end with `\n`. */
  readonly text: string;
  /** Messages mostly come in order, so counting continues from the last one. */
  private counted = { offset: 0, line: 1 };

  constructor(
    { name, text }: { readonly name: string; readonly text: string },
    private readonly output: Pick<Output, 'note'>,
  ) {
    this.name = name;
    this.text = text.replace(/\r\n?/g, '\n');
  }

  failure(offset: number | undefined, problem: string): CommandFailure {
    return new CommandFailure(`${this.locate(offset)}: ${problem}`, exitCodes.wrongUse);
  }

  warn(offset: number | undefined, problem: string): void {
    this.output.note(`Warning: ${this.locate(offset)}: ${problem}`);
  }

  duplicate(offset: number | undefined, name: unknown): CommandFailure {
    return this.failure(offset, `the key ${JSON.stringify(name)} appears twice. Remove one.`);
  }

  /** An escape can spell half of a character, which nodes refuse. */
  checkString(offset: number | undefined, value: unknown): void {
    if (typeof value === 'string' && /\p{Surrogate}/u.test(value)) {
      throw this.failure(offset, 'a string contains an unpaired surrogate. Correct its \\u escape.');
    }
  }

  private locate(offset = 0): string {
    const from = offset < this.counted.offset ? { offset: 0, line: 1 } : this.counted;
    this.counted = { offset, line: from.line + this.text.slice(from.offset, offset).split('\n').length - 1 };
    return `${this.name}, line ${this.counted.line}`;
  }
}
