/** Longest value that the state accepts, in bytes. The limit for clients is a setting, at most this. */
export const valueBytesMax = 16 * 1024 * 1024;

/** Maximum nesting depth of the arrays and objects in a value. */
export const valueDepthMax = 128;

/** What a key holds (ADR 30). */
export interface Value {
  /** A JSON text in UTF-8, exactly as it was given; with {@link isBytes} any bytes, or none. */
  readonly value: Uint8Array;
  /** Undefined for a stored JSON text. True needs `bytesLevel`. */
  readonly isBytes?: boolean;
}
