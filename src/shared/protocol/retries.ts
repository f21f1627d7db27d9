/** A write is repeated only while its idempotency record lasts at least this much longer, in milliseconds: the retry needs time to arrive. */
export const retentionMarginMs = 30_000;
