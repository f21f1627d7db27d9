import { isUtf8 } from 'node:buffer';

/**
 * What a program of version 0.1.0 does with a committed command: it applies it, it skips it as malformed, or it stops, since only a
 * later version can know the command.
 */
export type FirstReleaseVerdict = 'applies' | 'skips' | 'stops';

/** Reads a command by the rules of version 0.1.0 alone, and uses no code of the product: that would share its mistakes. */
export function judgeByFirstRelease(command: Uint8Array): FirstReleaseVerdict {
  try {
    new CommandReader(command).read();
    return 'applies';
  } catch (error) {
    if (error instanceof Refusal) {
      return error.verdict;
    }
    throw error;
  }
}

class Refusal extends Error {
  constructor(readonly verdict: 'skips' | 'stops') {
    super(verdict);
  }
}

const keyBytesMax = 1024;
const valueBytesMax = 16 * 1024 * 1024;

class CommandReader {
  private offset = 0;

  constructor(private readonly bytes: Uint8Array) {}

  read(): void {
    const format = this.byte();
    ensure(format <= 1, 'stops');
    ensure(format === 1);
    const isIdempotent = this.byte();
    ensure(isIdempotent <= 1);
    if (isIdempotent === 1) {
      this.visibleAscii(255);
      this.visibleAscii(128);
      this.long();
    }
    this.readKind();
    ensure(this.offset === this.bytes.length);
  }

  private readKind(): void {
    switch (this.byte()) {
      case 1:
        this.readPut();
        return;
      case 2:
        this.readCondition();
        this.key(1);
        return;
      case 3:
        this.key(0);
        return;
      case 4:
        this.readRestore();
        return;
      default:
        throw new Refusal('stops');
    }
  }

  private readPut(): void {
    const hasCondition = this.readCondition();
    const count = this.int();
    ensure(count === 1 || (count > 1 && !hasCondition));
    const keys = new Set<string>();
    for (let entry = 0; entry < count; entry += 1) {
      keys.add(this.key(1));
      const value = this.block();
      ensure(value.length > 0 && value.length <= valueBytesMax && isUtf8(value));
    }
    ensure(keys.size === count);
  }

  private readCondition(): boolean {
    const kind = this.byte();
    ensure(kind <= 3);
    if (kind === 2) {
      this.long();
    }
    return kind !== 0;
  }

  private readRestore(): void {
    const step = this.byte();
    this.visibleAscii(64);
    ensure(step >= 1 && step <= 4, 'stops');
    if (step < 4) {
      this.long();
    }
    if (step === 2) {
      this.block();
    } else if (step < 4) {
      this.long();
    }
  }

  /** @returns The bytes as hexadecimal digits. */
  private key(bytesMin: number): string {
    const key = this.block();
    ensure(key.length >= bytesMin && key.length <= keyBytesMax && isUtf8(key) && !key.includes(0));
    return Buffer.from(key).toString('hex');
  }

  private visibleAscii(lengthMax: number): void {
    const text = this.block();
    ensure(text.length >= 1 && text.length <= lengthMax && text.every((byte) => byte > 0x20 && byte < 0x7f));
  }

  private byte(): number {
    return this.take(1)[0] ?? 0;
  }

  private int(): number {
    return this.take(4).reduce((number, byte) => number * 256 + byte, 0);
  }

  private long(): void {
    ensure(Number.isSafeInteger(this.int() * 2 ** 32 + this.int()));
  }

  private block(): Uint8Array {
    return this.take(this.int());
  }

  private take(length: number): Uint8Array {
    ensure(length <= this.bytes.length - this.offset);
    this.offset += length;
    return this.bytes.subarray(this.offset - length, this.offset);
  }
}

function ensure(condition: boolean, otherwise: 'skips' | 'stops' = 'skips'): void {
  if (!condition) {
    throw new Refusal(otherwise);
  }
}
