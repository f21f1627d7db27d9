/** Characters that ended up in a value by accident, from a file, a shell or a word processor. */
export interface PasteError {
  /** A description of the characters, to follow "it has" in a message. */
  readonly cause: string;
  /** The value without them. */
  readonly clean: string;
}

/** Follows "it has" in a message when a value contains the name of a variable instead of its expansion. */
export const unreplaced = 'an unexpanded variable';

/** Whether a string contains `${NAME}` of a shell or `$(NAME)` of Kubernetes. */
export function hasVariable(text: string): boolean {
  return /\$\{\w+\}|\$\(\w+\)/.test(text);
}

const blank = String.raw`[\s\u00ad\u200b-\u200f\u202a-\u202e\u2060\ufeff]`;
const opening = '["\'`\u201c\u201e\u2018\u201a\u00ab]';
const closing = '["\'`\u201d\u201c\u2019\u2018\u00bb]';

/** Applied in this order, repeatedly until none matches, since one paste error can hide another. */
const kinds: readonly (readonly [cause: string, find: RegExp, replacement: string])[] = [
  ['a trailing newline', /[\r\n]+$/, ''],
  ['a leading or trailing space or invisible character', new RegExp(`^${blank}+|${blank}+$`, 'g'), ''],
  ['a trailing comment, which only a shell removes', /\s+#(?:\s.*)?$/s, ''],
  ['quotes around it, which only a shell removes', new RegExp(`^${opening}(.*)${closing}$`, 's'), '$1'],
  ['a quote at one end', /^["'`\u201c\u201e]|["\u201d]$/, ''],
  ['a trailing ";" or ","', /[;,]+$/, ''],
];

/** Detects accidental characters at the start or end of a string. Null if there are none. */
export function pasteErrorIn(text: string): PasteError | null {
  const causes = new Set<string>();
  let clean = text;
  for (let found = firstKind(clean); found !== undefined; found = firstKind(clean)) {
    const [cause, find, replacement] = found;
    causes.add(cause);
    clean = clean.replace(find, replacement);
  }
  return causes.size === 0 ? null : { cause: [...causes].join(', and '), clean };
}

function firstKind(text: string): (typeof kinds)[number] | undefined {
  return kinds.find(([, find, replacement]) => text.replace(find, replacement) !== text);
}

/** Like {@link pasteErrorIn}, but also checks each path segment, since scripts build paths from several strings. */
export function pasteErrorInPath(path: string): PasteError | null {
  const whole = pasteErrorIn(path);
  const parts = (whole?.clean ?? path).split('/');
  const partErrors = parts.map((part) => (/^["'].*["']$|\p{Cc}/u.test(part) ? pasteErrorIn(part) : null));
  const clean = parts.map((part, index) => (partErrors[index]?.clean ?? part).replace(/\p{Cc}/gu, '')).join('/');
  if (clean === path) {
    return null;
  }
  const cause =
    whole?.cause ?? partErrors.find((pasteError) => pasteError !== null)?.cause ?? 'a control character in it';
  return { cause, clean };
}
