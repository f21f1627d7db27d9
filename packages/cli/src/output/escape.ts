const shortEscapes: Readonly<Record<string, string>> = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** Escapes all control characters, so that the text stays on its line and cannot control a terminal. */
export function inLine(text: string): string {
  // A replacement by a function is slow even if nothing matches.
  return /\p{Cc}/u.test(text) ? text.replace(/\p{Cc}/gu, escaped) : text;
}

/** As {@link inLine}, but keeps tabs and line breaks, and also escapes what would change the direction of the text after it. */
export function printable(text: string): string {
  return text.replace(/(?!\t|\r?\n)[\p{Cc}\u202a-\u202e\u2066-\u2069]/gu, escaped);
}

/** A key or a name: exact in a pipe, and on one line on a terminal. */
export function label(text: string): string {
  return process.stdout.isTTY ? inLine(text) : text;
}

function escaped(character: string): string {
  return shortEscapes[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
