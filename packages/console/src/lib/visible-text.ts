export interface TextPart {
  readonly text: string;
  /** The text names a character that would be invisible, or would reorder its neighbours. */
  readonly isEscape: boolean;
}

/** Emoji are matched first, because their joiners and variation selectors are visible as part of the picture. */
const emojiOrHidden =
  /\p{Extended_Pictographic}(?:\p{Emoji_Modifier}|\uFE0F)?(?:\u200D\p{Extended_Pictographic}(?:\p{Emoji_Modifier}|\uFE0F)?)*|(?! )([\p{Cc}\p{Z}\p{Default_Ignorable_Code_Point}])/gu;

/** A space at either end of a name, or of a part between slashes. */
const outerSpace = /(?<=(?:^|\/) *) | (?= *(?:\/|$))/;
const emojiOrHiddenInName = new RegExp(`${emojiOrHidden.source}|(${outerSpace.source})`, 'gu');

/** Splits users' text so that control, bidirectional and zero-width characters can be shown by their code points. */
export function visibleParts(text: string, kind: 'name' | 'text'): TextPart[] {
  const parts: TextPart[] = [];
  let from = 0;
  for (const { 1: other, 2: space, index } of text.matchAll(kind === 'name' ? emojiOrHiddenInName : emojiOrHidden)) {
    const hidden = other ?? space;
    if (hidden !== undefined) {
      const name = codePointName(hidden.codePointAt(0) ?? 0);
      parts.push({ text: text.slice(from, index), isEscape: false }, { text: name, isEscape: true });
      from = index + hidden.length;
    }
  }
  return [...parts, { text: text.slice(from), isEscape: false }].filter((part) => part.text !== '');
}

export function codePointName(code: number): string {
  return `U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
}

/** As {@link visibleParts}, for attributes and other places without markup. */
export function visibleText(text: string, kind: 'name' | 'text' = 'text'): string {
  return visibleParts(text, kind)
    .map((part) => (part.isEscape ? `[${part.text}]` : part.text))
    .join('');
}
