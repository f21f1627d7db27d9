interface KeyLine {
  readonly key: string;
  /** Of the line, counting from 1. */
  readonly number: number;
}

/** Identity and recipients files have one key per line, and may have blank lines and comments. */
export function keyLines(text: string): KeyLine[] {
  return text
    .split(/\r\n?|\n/)
    .map((line, index) => ({ key: line.trim(), number: index + 1 }))
    .filter(({ key }) => key !== '' && !key.startsWith('#'));
}
