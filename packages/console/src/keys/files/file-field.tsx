import type { VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { asError } from '../../lib/errors.js';
import { decodeUtf8 } from '../../../../client/src/values/bytes.js';
import { formatBytes } from '../../lib/format.js';
import { isJson } from '../../lib/json-text.js';
import { Select } from '../../ui/fields.js';
import { ActionError, Notice } from '../../ui/notice.js';
import type { Write } from '../stored-key.js';

export type Upload = Pick<Write, 'value' | 'file'>;

interface FileFieldProps {
  readonly label: string;
  /** Whether a file that is valid JSON becomes a JSON value by default. If that would change the file, the user must choose. */
  readonly prefersJson?: boolean;
  /** Null: no file, or no type for it, is chosen. */
  readonly onUpload: (upload: Upload | null, fileName: string) => void;
}

interface Choice {
  readonly name: string;
  readonly bytes: Uint8Array;
  /** Undefined unless the file is UTF-8. */
  readonly text: string | undefined;
  readonly canBeJson: boolean;
  readonly type: 'exact' | 'json' | 'undecided';
}

/** No node stores a larger value, so the page need not load such a file into memory. */
const fileBytesMax = 16 * 1024 * 1024;

const types = [
  ['exact', 'String (byte for byte)'],
  ['json', 'JSON value'],
] as const;

export function FileField({ label, prefersJson = false, onUpload }: FileFieldProps): VNode {
  const input = useRef<HTMLInputElement>(null);
  const [choice, setChoice] = useState<Choice | null>(null);
  const [error, setError] = useState<Error>();
  const choose = (chosen: Choice | null): void => {
    setChoice(chosen);
    onUpload(chosen && uploadOf(chosen), chosen?.name ?? '');
  };
  const load = async (): Promise<void> => {
    const file = input.current?.files?.[0];
    choose(null);
    setError(undefined);
    const read = file && (await readFile(file, prefersJson));
    if (read && file === input.current?.files?.[0]) {
      choose(read);
    }
  };
  const onChange = (): void => {
    load().catch((thrown: unknown) => {
      setError(asError(thrown));
    });
  };
  // Otherwise, choosing a file again after editing it would fire no event.
  const clear = (event: { readonly currentTarget: HTMLInputElement }): void => {
    event.currentTarget.value = '';
    onChange();
  };
  return (
    <>
      <div class="row bottom">
        <label class="field grow">
          <span>{label}</span>
          <input ref={input} type="file" onClick={clear} onChange={onChange} />
        </label>
        {choice?.canBeJson && (
          <Select
            label="Save as"
            value={choice.type}
            options={choice.type === 'undecided' ? [['undecided', 'Choose…'], ...types] : types}
            onValue={(type) => {
              choose({ ...choice, type });
            }}
          />
        )}
      </div>
      {choice?.canBeJson && choice.type !== 'exact' && hasMargin(choice) && (
        <Notice tone="warning" title="A JSON value does not keep the whole file">
          It loses a last line break, other space around it, and a byte order mark. A string keeps every byte, but
          programs that read the key get a string.
        </Notice>
      )}
      <ActionError error={error} />
    </>
  );
}

async function readFile(file: File, prefersJson: boolean): Promise<Choice> {
  if (file.size > fileBytesMax) {
    throw new Error(`The file is too large for a value: ${formatBytes(file.size)}. Split it over several keys.`);
  }
  const bytes = new Uint8Array(await file.arrayBuffer());
  const text = decodeUtf8(bytes) ?? undefined;
  const canBeJson = text !== undefined && isJson(withoutByteOrderMark(text));
  const json = hasMargin({ text }) ? 'undecided' : 'json';
  return { name: file.name, bytes, text, canBeJson, type: canBeJson && prefersJson ? json : 'exact' };
}

/** `trim` also removes a byte order mark. */
function hasMargin({ text }: Pick<Choice, 'text'>): boolean {
  return text !== text?.trim();
}

function uploadOf({ bytes, text, type }: Choice): Upload | null {
  if (type === 'undecided') {
    return null;
  }
  if (text === undefined) {
    return { value: bytes, file: bytes };
  }
  return type === 'json' ? { value: withoutByteOrderMark(text) } : { value: JSON.stringify(text), file: bytes };
}

function withoutByteOrderMark(text: string): string {
  return text.replace(/^\ufeff/, '');
}
