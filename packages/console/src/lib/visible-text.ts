export interface TextPart {
  readonly text: string;
  /** The text names a character that would be invisible, or would reorder its neighbours. */
  readonly isEscape: boolean;
}

/** Emoji are matched first, because their joiners and variation selectors are visible as part of the picture. */
const emojiOrHidden =
  /\p{Extended_Pictographic}(?:\p{Emoji_Modifier}|\uFE0F)?(?:\u200D\p{Extended_Pictographic}(?:\p{Emoji_Modifier}|\uFE0F)?)*|(?! )([\p{Cc}\p{Z}\p{Default_Ignorable_Code_Point}])/gu;

/** Splits users' text so that control, bidirectional and zero-width characters can be shown by their code points. */
export function visibleParts(text: string): TextPart[] {
  const parts: TextPart[] = [];
  let from = 0;
  for (const { 1: hidden, index } of text.matchAll(emojiOrHidden)) {
    if (hidden !== undefined) {
      const code = (hidden.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
      parts.push({ text: text.slice(from, index), isEscape: false }, { text: `U+${code}`, isEscape: true });
      from = index + hidden.length;
    }
  }
  return [...parts, { text: text.slice(from), isEscape: false }].filter((part) => part.text !== '');
}

/** As {@link visibleParts}, for attributes and other places without markup. */
export function visibleText(text: string): string {
  return visibleParts(text)
    .map((part) => (part.isEscape ? `[${part.text}]` : part.text))
    .join('');
}
