import type { VNode } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { CodeEditor, CodeProps } from './code-editor.js';

type FieldProps = Omit<CodeProps, 'label' | 'placeholder'> & Partial<CodeProps>;

const placeholders = {
  json: 'Any JSON value, such as "text" or {"pool": 10}',
  text: 'Any text, without quotes or escapes',
  yaml: 'pool: 10',
};

/** A flag, a number or a short string gains nothing from CodeMirror, and so does not load it. */
const shortScalar = /^(?![{[])[^\p{C}\p{Zl}\p{Zp}]{0,200}$/u;

let loaded: typeof CodeEditor | undefined;

/** A text area, until CodeMirror is needed and has loaded. If it fails to load, the text area stays. */
export function CodeField(field: FieldProps): VNode {
  const { text, mode, readOnly, onText } = field;
  const props = { label: 'Value', placeholder: placeholders[mode], ...field };
  const isNeeded = useRef(text === '');
  isNeeded.current ||= mode === 'yaml' || !shortScalar.test(text);
  const hasFailed = useLoading(isNeeded.current);
  const area = useRef<HTMLTextAreaElement>(null);
  if (isNeeded.current && loaded) {
    const { current } = area;
    const selection = current?.matches(':focus')
      ? { anchor: current.selectionStart, head: current.selectionEnd }
      : null;
    return <Mounted Editor={loaded} props={props} selection={selection} />;
  }
  return (
    <>
      <textarea
        ref={area}
        class="code"
        aria-label={props.label}
        placeholder={props.placeholder}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        readOnly={readOnly}
        value={text}
        onInput={(event) => {
          onText(event.currentTarget.value);
        }}
      />
      {hasFailed && <p class="muted">Syntax highlighting did not load. Save your edits, then reload the page.</p>}
    </>
  );
}

/** Renders again when the loading ends. @returns Whether it failed. */
function useLoading(isNeeded: boolean): boolean {
  const [outcome, setOutcome] = useState<'loaded' | 'failed'>();
  useEffect(() => {
    if (isNeeded) {
      import('./code-editor.js')
        .then((module) => {
          loaded = module.CodeEditor;
          setOutcome('loaded');
        })
        .catch(() => {
          setOutcome('failed');
        });
    }
  }, [isNeeded]);
  return outcome === 'failed';
}

interface MountedProps {
  readonly Editor: typeof CodeEditor;
  readonly props: CodeProps;
  /** That of the text area which the editor replaces, if it has the focus. */
  readonly selection: Parameters<CodeEditor['focus']>[0] | null;
}

function Mounted({ Editor, props, selection }: MountedProps): VNode {
  const parent = useRef<HTMLDivElement>(null);
  const editor = useRef<CodeEditor>(null);
  useLayoutEffect(() => {
    editor.current = parent.current && new Editor(parent.current, props);
    if (selection !== null) {
      editor.current?.focus(selection);
    }
    return () => editor.current?.destroy();
  }, []);
  useLayoutEffect(() => editor.current?.update(props));
  return <div ref={parent} class="code" />;
}
