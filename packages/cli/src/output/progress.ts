/** Shows how far a long command is: on a terminal, beside the result. */
export interface Progress {
  add(amount: number): void;
  stop(): void;
}

/** @param total - Null: it is not known. */
export async function showProgress(what: string, unit: string, total: number | null): Promise<Progress> {
  if (!process.stderr.isTTY) {
    return { add: () => undefined, stop: () => undefined };
  }
  const { default: progress } = await import('cli-progress');
  const format =
    total === null ? `${what}: {value} ${unit}` : `${what} {bar} {percentage}% | {value} of {total} ${unit}`;
  const bar = new progress.SingleBar(
    { format, stream: process.stderr, hideCursor: true },
    progress.Presets.shades_classic,
  );
  bar.start(total ?? 0, 0);
  return {
    add: (amount) => {
      bar.increment(amount);
    },
    stop: () => {
      bar.stop();
    },
  };
}

/** Passes bytes on and shows how many have passed. */
export async function* withByteProgress(
  what: string,
  bytes: AsyncIterable<Uint8Array>,
  total: number | null,
): AsyncGenerator<Uint8Array, void> {
  const progress = await showProgress(what, 'bytes', total);
  try {
    for await (const chunk of bytes) {
      progress.add(chunk.length);
      yield chunk;
    }
  } finally {
    progress.stop();
  }
}
