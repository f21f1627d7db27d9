/** Converts values to and from JSON. */
export interface JsonFormat {
  /** Must return a JavaScript number for every number that fits into one, because revisions are among them. */
  parse(text: string): unknown;
  /** Like `JSON.stringify`, it returns undefined for a value that JSON cannot represent. */
  stringify(value: unknown): string | undefined;
}
