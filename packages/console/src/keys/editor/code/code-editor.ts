import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import { yaml } from '@codemirror/lang-yaml';
import { bracketMatching, syntaxHighlighting } from '@codemirror/language';
import { searchKeymap } from '@codemirror/search';
import { Compartment, EditorState, StateEffect, StateField } from '@codemirror/state';
import type { Extension } from '@codemirror/state';
import { Decoration, EditorView, highlightSpecialChars, keymap, lineNumbers, placeholder } from '@codemirror/view';
import { classHighlighter } from '@lezer/highlight';
import { StyleModule } from 'style-mod';
import { codePointName } from '../../../lib/visible-text.js';
import type { Content } from '../content.js';
import type { TextRange } from '../violation-range.js';

export interface CodeProps extends Content {
  readonly label: string;
  readonly placeholder: string;
  readonly readOnly: boolean;
  /** The part that breaks a schema. */
  readonly mark?: TextRange | undefined;
  /** Called for the user's edits only. Lines end with LF. */
  readonly onText: (text: string) => void;
}

// CodeMirror would add a <style> element, which the content security policy forbids. The layer lets the console's rules win.
const sheet = new CSSStyleSheet();
document.adoptedStyleSheets.push(sheet);
StyleModule.mount = (_root, modules): void => {
  const rules = [modules].flat().map((module) => module.getRules());
  sheet.replaceSync(`@layer codemirror { ${rules.join('\n')} }`);
};

const languages = { json: json(), yaml: yaml(), text: [] };

const setMark = StateEffect.define<TextRange | undefined>();

const markField = StateField.define({
  create: () => Decoration.none,
  update: (decorations, { effects, docChanged, newDoc }) => {
    const effect = effects.find((each): each is StateEffect<TextRange | undefined> => each.is(setMark));
    if (effect?.value === undefined) {
      return effect || docChanged ? Decoration.none : decorations;
    }
    const { from, until } = effect.value;
    return Decoration.set([
      Decoration.line({ class: 'violation-line' }).range(newDoc.lineAt(from).from),
      Decoration.mark({ class: 'violation' }).range(from, until),
    ]);
  },
  provide: (field) => EditorView.decorations.from(field),
});

/** Tab is not bound, so it moves the focus. */
const basics = [
  lineNumbers(),
  history(),
  markField,
  bracketMatching(),
  syntaxHighlighting(classHighlighter),
  highlightSpecialChars({
    addSpecialChars: /[\p{Bidi_Control}\u00A0\uFFFF]/u,
    render: (code) =>
      Object.assign(document.createElement('span'), { className: 'escape', textContent: codePointName(code) }),
  }),
  keymap.of([...defaultKeymap, ...historyKeymap, ...searchKeymap]),
  EditorView.lineWrapping,
];

/** CodeMirror as a controlled field. Import this module on demand: it is larger than the rest of the console. */
export class CodeEditor {
  private readonly settings = new Compartment();
  private readonly view: EditorView;

  constructor(
    parent: Element,
    private props: CodeProps,
  ) {
    this.view = new EditorView({ parent, state: this.newState(0) });
    this.showMark();
  }

  update(props: CodeProps): void {
    const { text, mode, readOnly, mark } = this.props;
    this.props = props;
    if (props.text !== text) {
      // A new state has no undo history, from which a discarded edit could return.
      this.view.setState(this.newState(Math.min(this.view.state.selection.main.head, props.text.length)));
    } else if (props.mode !== mode || props.readOnly !== readOnly) {
      this.view.dispatch({ effects: this.settings.reconfigure(settingsOf(props)) });
    }
    if (props.mark !== mark) {
      this.showMark();
    }
  }

  focus(selection: { readonly anchor: number; readonly head: number }): void {
    this.view.dispatch({ selection, scrollIntoView: true });
    this.view.focus();
  }

  destroy(): void {
    this.view.destroy();
  }

  private showMark(): void {
    const { mark } = this.props;
    const scrolling = mark ? [EditorView.scrollIntoView(mark.from, { yMargin: 60 })] : [];
    this.view.dispatch({ effects: [setMark.of(mark), ...scrolling] });
  }

  private newState(cursor: number): EditorState {
    const listener = EditorView.updateListener.of(({ docChanged, state }) => {
      if (docChanged) {
        this.props = { ...this.props, text: state.doc.toString() };
        this.props.onText(this.props.text);
      }
    });
    return EditorState.create({
      doc: this.props.text,
      selection: { anchor: cursor },
      extensions: [basics, this.settings.of(settingsOf(this.props)), listener],
    });
  }
}

function settingsOf(props: CodeProps): Extension {
  return [
    languages[props.mode],
    placeholder(props.placeholder),
    EditorState.readOnly.of(props.readOnly),
    EditorView.contentAttributes.of({ 'aria-label': props.label, tabindex: '0' }),
  ];
}
