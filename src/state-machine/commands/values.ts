/** What a key holds (ADR 30). */
export interface Value {
  /** A JSON text in UTF-8, exactly as it was given; with {@link isBytes} any bytes, or none. */
  readonly value: Uint8Array;
  /** Undefined for a stored JSON text. True needs `bytesLevel`. */
  readonly isBytes?: boolean;
}
