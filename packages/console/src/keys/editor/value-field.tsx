import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { withLineEndings } from '../../lib/json-text.js';
import { Notice } from '../../ui/notice.js';

interface ValueFieldProps {
  readonly text: string;
  readonly onText: (text: string) => void;
  readonly readOnly?: boolean;
  readonly onFocus?: () => void;
}

/** JSON text. Ctrl+Enter or Ctrl+S submits its form. */
export function ValueField({ text, onText, ...area }: ValueFieldProps): VNode {
  const shown = useMemo(() => text.replace(/\r\n?/g, '\n'), [text]);
  const hasBidiControls = useMemo(() => /\p{Bidi_Control}/u.test(text), [text]);
  return (
    <>
      <textarea
        {...area}
        aria-label="Value"
        placeholder={'Any JSON value, such as "text" or {"pool": 10}'}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        value={shown}
        onInput={(event) => {
          onText(withLineEndings({ edited: event.currentTarget.value, original: text }));
        }}
        onKeyDown={(event) => {
          if ((event.ctrlKey || event.metaKey) && (event.key === 'Enter' || event.key === 's')) {
            event.preventDefault();
            event.currentTarget.form?.requestSubmit();
          }
        }}
      />
      {hasBidiControls && (
        <Notice tone="warning" title="The value contains bidirectional control characters">
          It may read differently from how it is stored. The history shows them.
        </Notice>
      )}
    </>
  );
}
