import { Tokenizer, TokenParser, TokenType } from '@streamparser/json';
import { messageOf } from '../../../client/src/message-of.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { textDecoder } from '../input.js';
import type { ImportFile } from './import-file.js';

/** A member of the top-level object, or an element of the top-level array. */
export interface JsonMember {
  /** Null in a top-level array. */
  readonly name: string | null;
  /** Its JSON exactly as written. */
  readonly text: string;
}

export const expectedFormats =
  'Expected the output of `raftctl export`, `etcdctl get --prefix "" -w json` or `consul kv export`. With --prefix, nested YAML or JSON is accepted too.';

/** Large enough for the largest value that a node can be configured to accept, even in base64. */
const memberMebibytesMax = 32;

/**
 * Streams the members of a JSON document, and validates all of it.
 *
 * @param expanded - If the member of this name is an array, its elements are yielded in its place, under that name.
 */
export async function* jsonMembers(file: ImportFile, expanded?: string): AsyncGenerator<JsonMember, void> {
  const splitter = new MemberSplitter(file.name, expanded);
  let decode: ReturnType<typeof textDecoder> | undefined;
  for await (const chunk of file.chunks()) {
    decode ??= textDecoder(chunk, file.name, `${expectedFormats} Save a file of your own as UTF-8.`);
    yield* splitter.add(Buffer.from(decode(chunk)));
  }
  decode?.();
  splitter.end();
}

/**
 * The library checks the syntax. Members are cut from the source at its token offsets, because parsing would lose their
 * exact representation.
 */
class MemberSplitter {
  private readonly tokenizer = new Tokenizer();
  private readonly parser = new TokenParser({ paths: [], keepStack: false });
  private readonly members: JsonMember[] = [];
  /** The source from `windowOffset` on, which is on line `windowLine`. */
  private window = Buffer.alloc(0);
  private windowOffset = 0;
  private windowLine = 1;
  /** Where the current name or value starts. */
  private start = 0;
  private tokenOffset = 0;
  private depth = 0;
  /** The depth whose commas separate members: 2 within the expanded array. */
  private memberDepth = 1;
  private name: string | null = null;

  constructor(
    private readonly fileName: string,
    private readonly expanded: string | undefined,
  ) {
    this.tokenizer.onToken = (token) => {
      this.tokenOffset = token.offset;
      // The parser needs no content, and would intern every key.
      this.parser.write(token.token === TokenType.STRING ? { token: token.token, value: '' } : token);
      this.take(token.token);
    };
  }

  /** @returns The members that these bytes complete. */
  add(bytes: Buffer): readonly JsonMember[] {
    this.windowLine = this.lineAt(this.start);
    this.window = Buffer.concat([this.window.subarray(this.start - this.windowOffset), bytes]);
    this.windowOffset = this.start;
    if (this.window.length > memberMebibytesMax * 2 ** 20) {
      throw this.failure(
        `has a value larger than ${memberMebibytesMax} MiB on line ${this.windowLine}. Remove or split it.`,
      );
    }
    try {
      this.tokenizer.write(bytes);
    } catch (error) {
      const reason = messageOf(error).replace(/ (at (chunk )?position|in state) .*/s, '');
      const remedy = bytes.includes(0)
        ? 'Save it as UTF-8.'
        : this.start === 0
          ? expectedFormats
          : 'Expected one document without comments or trailing commas.';
      throw this.failure(`is not JSON near line ${this.lineAt(this.tokenOffset)}: ${reason}. ${remedy}`);
    }
    return this.members.splice(0);
  }

  end(): void {
    if (this.start === 0) {
      throw this.failure(`is empty, or is not a JSON object or array. ${expectedFormats}`);
    }
    if (this.depth > 0) {
      throw this.failure(`is not JSON: it is truncated near line ${this.lineAt(this.tokenOffset)}. Export it again.`);
    }
    if (this.window.toString('utf8', this.start - this.windowOffset).trim() !== '') {
      throw this.failure(`is not JSON: text follows the end of the document on line ${this.lineAt(this.start)}.`);
    }
  }

  private take(token: TokenType): void {
    if (token === TokenType.LEFT_BRACE || token === TokenType.LEFT_BRACKET) {
      this.open(token === TokenType.LEFT_BRACKET);
    } else if (token === TokenType.RIGHT_BRACE || token === TokenType.RIGHT_BRACKET) {
      this.endMember();
      this.depth -= 1;
      this.memberDepth = Math.min(this.memberDepth, this.depth);
    } else if (token === TokenType.COMMA) {
      this.endMember();
    } else if (token === TokenType.COLON && this.depth === 1) {
      this.name = JSON.parse(this.cut()) as string;
    }
  }

  private open(isArray: boolean): void {
    this.depth += 1;
    if (this.depth === 1 || (this.depth === 2 && isArray && this.name === this.expanded)) {
      this.memberDepth = this.depth;
      this.start = this.tokenOffset + 1;
    }
  }

  private endMember(): void {
    const text = this.depth === this.memberDepth ? this.cut() : '';
    if (text !== '') {
      this.members.push({ name: this.name, text });
    }
  }

  /** The source between the previous separator and the current one. */
  private cut(): string {
    const text = this.window.toString('utf8', this.start - this.windowOffset, this.tokenOffset - this.windowOffset);
    this.start = this.tokenOffset + 1;
    return text.trim();
  }

  private lineAt(offset: number): number {
    return this.windowLine + this.window.toString('latin1', 0, offset - this.windowOffset).split('\n').length - 1;
  }

  private failure(problem: string): CommandFailure {
    return new CommandFailure(`${this.fileName} ${problem}`, exitCodes.wrongUse);
  }
}
