/** Characters that would break a log line, control a terminal, or reverse the text that follows. */
const CONTROLS = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]+/gu;

/** A text from outside, safe for one log line: at most `lengthMax` UTF-16 units, with spaces for control characters. */
export function oneLine(text: string, lengthMax: number): string {
  return text.slice(0, lengthMax).replace(CONTROLS, ' ');
}
