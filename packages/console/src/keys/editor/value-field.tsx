import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { hasCode } from 'raftdb-client';
import type { SchemaViolation } from 'raftdb-client';
import { InvalidJsonError } from '../../lib/json-text.js';
import { placeOf } from '../../lib/lines.js';
import { visibleText } from '../../lib/visible-text.js';
import { Select } from '../../ui/fields.js';
import { Notice } from '../../ui/notice.js';
import { CodeField } from './code/code-field.js';
import type { Content, Mode } from './content.js';
import { hiddenTraits, normalized, restored } from './line-endings.js';
import type { Versions } from './line-endings.js';
import { violationRange } from './violation-range.js';
import type { TextRange } from './violation-range.js';

interface ValueFieldProps {
  readonly content: Content;
  readonly onContent: (content: Content) => void;
  /** Without it, the mode is not offered. */
  readonly onMode: ((mode: Mode) => void) | undefined;
  /** Why the last save failed. A schema violation is marked until the text changes. */
  readonly error: unknown;
  readonly readOnly?: boolean;
  readonly onFocus?: () => void;
}

const modes = [
  ['json', 'JSON value'],
  ['text', 'String (plain text)'],
  ['yaml', 'String (YAML)'],
] as const;

/** Edits a text and keeps its BOM and line endings. Ctrl+Enter or Ctrl+S submits its form. */
export function ValueField({ content, onContent, onMode, error, readOnly = false, onFocus }: ValueFieldProps): VNode {
  const { mode, text } = content;
  const versions = useRef<Versions>(null);
  if (versions.current?.previous !== text) {
    versions.current = { original: text, previous: text, edited: normalized(text) };
  }
  const { original, edited: shown } = versions.current;
  const onText = (edited: string): void => {
    const exact = restored({ original, previous: text, edited });
    versions.current = { original, previous: exact, edited };
    onContent({ mode, text: exact });
  };
  const refused = useMemo(() => ({ text, mark: mode === 'json' ? markOf(shown, error) : undefined }), [error]);
  const mark = refused.text === text ? refused.mark : undefined;
  const traits = useMemo(() => (mode === 'json' ? '' : hiddenTraits(text).join(' · ')), [mode, text]);
  const hasBidiControls = useMemo(() => /\p{Bidi_Control}/u.test(text), [text]);
  return (
    <>
      <div class="value-field">
        <div class="row bottom">
          {onMode && <Select label="Save as" value={mode} options={modes} onValue={onMode} />}
          <span class="traits muted grow">{traits}</span>
        </div>
        <div onFocusIn={onFocus} onKeyDownCapture={submitOnShortcut}>
          <CodeField text={shown} mode={mode} readOnly={readOnly} mark={mark} onText={onText} />
        </div>
        {mark && (
          <p class="violation-caption" role="status">
            {mark.caption}
          </p>
        )}
      </div>
      {mode === 'yaml' && <YamlWarning text={shown} />}
      {hasBidiControls && (
        <Notice tone="warning" title="The value contains bidirectional control characters">
          It may read differently from how it is stored. The history shows them.
        </Notice>
      )}
    </>
  );
}

function markOf(text: string, error: unknown): (TextRange & { readonly caption: string }) | undefined {
  const violation = hasCode(error, 'SCHEMA_VIOLATION') && (error.details.violation as SchemaViolation | undefined);
  if (!violation || violation.rule === 'limit') {
    return undefined;
  }
  const range = violationRange(text, violation);
  return range && { ...range, caption: `At ${placeOf(text, range.from)}: ${visibleText(violation.message)}` };
}

/** The way out of an {@link InvalidJsonError}; nothing for other errors. */
export function SaveAsText({
  error,
  onClick,
}: {
  readonly error: unknown;
  readonly onClick: () => void;
}): ComponentChildren {
  return (
    error instanceof InvalidJsonError && (
      <button type="button" class="link" onClick={onClick}>
        Save as text
      </button>
    )
  );
}

export function submitOnShortcut(event: KeyboardEvent): void {
  if ((event.ctrlKey || event.metaKey) && (event.key === 'Enter' || event.key === 's')) {
    event.preventDefault();
    // Holding the keys down must not also confirm the review that they open.
    if (!event.repeat) {
      (event.target as Element).closest('form')?.requestSubmit();
    }
  }
}

const typingPauseMs = 400;

function YamlWarning({ text }: { readonly text: string }): ComponentChildren {
  const [problem, setProblem] = useState<string>();
  useEffect(() => {
    const timer = setTimeout(() => {
      // The check is only advice, so the field works without it.
      import('./code/yaml-problem.js')
        .then(({ yamlProblem }) => {
          setProblem(yamlProblem(text));
        })
        .catch(() => {
          setProblem(undefined);
        });
    }, typingPauseMs);
    return () => {
      clearTimeout(timer);
    };
  }, [text]);
  return (
    problem !== undefined && (
      <Notice tone="warning" title="The text is not valid YAML">
        {problem} It can be saved all the same, since it is stored as a string.
      </Notice>
    )
  );
}
