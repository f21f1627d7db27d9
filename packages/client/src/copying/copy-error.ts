/**
 * Why a copy or move stopped.
 *
 * - `missing`: the source has no keys.
 * - `exists`: the destination has keys, and `overwrite` is not set.
 * - `tooLarge`: the folder exceeds one transaction, and `inSteps` is not set.
 * - `invalid`: a new name would be empty, too long or inside the source.
 * - `locked`: a source or destination key is the holder of a lock.
 * - `changed`: another client wrote a source or destination key after it was read.
 * - `partial`: earlier steps took effect. `cause` is what stopped the next one.
 */
export type CopyFailure = 'missing' | 'exists' | 'tooLarge' | 'invalid' | 'locked' | 'changed' | 'partial';

/**
 * A copy or move that was refused or stopped. Its `reason` is a {@link CopyFailure}. Unless that is `partial`, nothing
 * was changed.
 */
export class CopyError extends Error {
  override readonly name = 'CopyError';

  constructor(
    readonly reason: CopyFailure,
    message: string,
    options?: { readonly cause: unknown },
  ) {
    super(message, options);
  }
}
