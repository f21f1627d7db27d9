// The state machine enforces these limits, and raftctl plans its requests by them. All replicas must have the same.

/** Longest value that the state accepts, in bytes. The limit for clients is a setting, at most this. */
export const valueBytesMax = 16 * 1024 * 1024;

/** Maximum nesting depth of the arrays and objects in a value. */
export const valueDepthMax = 128;

/** Shortest and longest lifetime, in milliseconds. */
export const ttlMsMin = 1000;
export const ttlMsMax = 365 * 24 * 3_600_000;

/** Most operations of a transaction, those of inner ones included. */
export const transactionOperationsMax = 128;

/** Most conditions of a transaction, those of inner ones included. */
export const transactionConditionsMax = 1024;

/** How deep transactions may be nested; the outer one counts. */
export const transactionDepthMax = 8;

/** Most bytes of keys and values that the reads of a transaction return together. */
export const transactionReadBytesMax = 1024 * 1024;
