const { FUZZ_SEED: seedText, FUZZ_MINUTES: minutesText } = process.env;
const firstSeed = Number(seedText ?? 1);
const durationMs = Number(minutesText ?? 0) * 60_000;
if (!Number.isSafeInteger(firstSeed) || !(durationMs >= 0)) {
  throw new Error('FUZZ_SEED must be an integer, and FUZZ_MINUTES a number of minutes');
}

/** Whether the fixed seeds of the test suite run. */
export const isDefaultRun: boolean = seedText === undefined && minutesText === undefined;

/** Timeout of a test that calls {@link forSeeds}. */
export const fuzzTimeoutMs: number = durationMs + 600_000;

/**
 * Checks the seeds 1 to `defaultCount`. With FUZZ_SEED it checks only that seed, and with FUZZ_MINUTES the following ones
 * too, until the time is over.
 *
 * @returns The number of seeds.
 * @throws At the first failure, with the command that replays it.
 */
export async function forSeeds(
  name: string,
  defaultCount: number,
  check: (seed: number) => Promise<void>,
): Promise<number> {
  const untilMs = performance.now() + durationMs;
  let seed = firstSeed;
  do {
    try {
      await check(seed);
    } catch (cause) {
      throw new Error(`Replay with: FUZZ_SEED=${seed} npm run test:only -- test/soak/fuzz/${name}`, { cause });
    }
    seed += 1;
  } while (isDefaultRun ? seed <= defaultCount : performance.now() < untilMs);
  if (!isDefaultRun) {
    process.stderr.write(`${name}: seeds ${firstSeed} to ${seed - 1} passed\n`);
  }
  return seed - firstSeed;
}
