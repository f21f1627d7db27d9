/** Something that got into a text by accident, from a file, a shell or a word processor. */
export interface PasteError {
  /** What it is, to follow "it has". */
  readonly cause: string;
  /** The text without it. */
  readonly clean: string;
}

/** To follow "it has": the text contains the name of a variable instead of its value. */
export const unreplaced = 'an unexpanded variable';

/** Whether a text contains `${NAME}` of a shell or `$(NAME)` of Kubernetes. */
export function hasVariable(text: string): boolean {
  return /\$\{\w+\}|\$\(\w+\)/.test(text);
}

const blank = String.raw`[\s\u00ad\u200b-\u200f\u202a-\u202e\u2060\ufeff]`;
const opening = '["\'`\u201c\u201e\u2018\u201a\u00ab]';
const closing = '["\'`\u201d\u201c\u2019\u2018\u00bb]';

/** They are removed in this order, again and again until none is left, since each can hide another. */
const kinds: readonly (readonly [cause: string, find: RegExp, replacement: string])[] = [
  ['a trailing newline', /[\r\n]+$/, ''],
  ['a leading or trailing space or invisible character', new RegExp(`^${blank}+|${blank}+$`, 'g'), ''],
  ['a trailing comment, which only a shell removes', /\s+#(?:\s.*)?$/s, ''],
  ['quotes around it, which only a shell removes', new RegExp(`^${opening}(.*)${closing}$`, 's'), '$1'],
  ['a quote at one end', /^["'`\u201c\u201e]|["\u201d]$/, ''],
  ['a trailing ";" or ","', /[;,]+$/, ''],
];

/** What a text has at its ends by accident. Null if there is nothing. */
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

/** Like {@link pasteErrorIn}, and also for each folder of the path: scripts put paths together from several texts. */
export function pasteErrorInPath(path: string): PasteError | null {
  const whole = pasteErrorIn(path);
  const parts = (whole?.clean ?? path).split('/');
  const slips = parts.map((part) => (/^["'].*["']$|\p{Cc}/u.test(part) ? pasteErrorIn(part) : null));
  const clean = parts.map((part, place) => (slips[place]?.clean ?? part).replace(/\p{Cc}/gu, '')).join('/');
  if (clean === path) {
    return null;
  }
  const cause = whole?.cause ?? slips.find((pasteError) => pasteError !== null)?.cause ?? 'a control character in it';
  return { cause, clean };
}
