/** Converts values to and from JSON. */
export interface JsonFormat {
  /** Must return a JavaScript number for every number that fits into one, because revisions are among them. */
  parse(text: string): unknown;
  /** Like `JSON.stringify`, it returns undefined for a value that JSON cannot represent. */
  stringify(value: unknown): string | undefined;
  /** Marks the default format, of which the bundle of the Nest module has another copy. @internal */
  readonly isDefault?: boolean;
}

/** Whether a format treats everything but large integers as `JSON` does, so that its results need no second look. */
export function isStandard(format: JsonFormat): boolean {
  return format.isDefault === true || format === JSON;
}
