/** How values become JSON and come back. */
export interface JsonFormat {
  /** Gives numbers of JavaScript for all that fit: revisions are among them. */
  parse(text: string): unknown;
  /** As `JSON.stringify`: undefined for what JSON cannot hold. */
  stringify(value: unknown): string | undefined;
}

/** @throws TypeError for what JSON cannot hold: a function, a cycle, NaN, a Map. */
export function jsonOf(value: unknown, format: JsonFormat): string {
  const text = format.stringify(value);
  const isLost = text === undefined || (text === 'null' && value !== null) || (text === '{}' && !isPlain(value));
  if (isLost) {
    const what = typeof value === 'object' && value !== null ? value.constructor.name : typeof value;
    throw new TypeError(
      `A value must be JSON-serializable: this one (${what}) would be stored as ${text ?? 'nothing'}.`,
    );
  }
  return text;
}

function isPlain(value: unknown): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
