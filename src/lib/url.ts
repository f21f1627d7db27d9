/**
 * Parses a URL, or returns null if the text is none.
 *
 * Node.js 20's `URL.canParse` misreads Latin-1 characters once V8 has optimized the call, and Node.js 22.0 has no `URL.parse`.
 */
export function parseUrl(text: string, base?: string): URL | null {
  try {
    return new URL(text, base);
  } catch {
    return null;
  }
}
