import type { ComponentChildren, VNode } from 'preact';

interface TextInputProps {
  readonly label: string;
  readonly value: string;
  readonly onValue: (value: string) => void;
  readonly isLabelHidden?: boolean;
  readonly placeholder?: string;
  readonly required?: boolean;
}

/** A field for names, which no spell checker sees and no phone corrects. */
export function TextInput({ label, onValue, isLabelHidden = false, ...input }: TextInputProps): VNode {
  return (
    <label class="field">
      <span class={isLabelHidden ? 'visually-hidden' : ''}>{label}</span>
      <input
        {...input}
        type="text"
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        onInput={(event) => {
          onValue(event.currentTarget.value);
        }}
      />
    </label>
  );
}

interface SelectProps<Value extends string> {
  readonly label: string;
  readonly value: Value;
  readonly options: readonly (readonly [value: Value, text: string])[];
  readonly onValue: (value: Value) => void;
}

export function Select<Value extends string>({ label, value, options, onValue }: SelectProps<Value>): VNode {
  return (
    <label class="field">
      <span>{label}</span>
      <select
        value={value}
        onChange={(event) => {
          onValue(event.currentTarget.value as Value);
        }}
      >
        {options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
    </label>
  );
}

interface CheckboxProps {
  readonly checked: boolean;
  readonly disabled?: boolean;
  readonly onChecked: (checked: boolean) => void;
  readonly children: ComponentChildren;
}

export function Checkbox({ onChecked, children, ...input }: CheckboxProps): VNode {
  return (
    <label class="checkbox">
      <input
        {...input}
        type="checkbox"
        onChange={(event) => {
          onChecked(event.currentTarget.checked);
        }}
      />
      <span>{children}</span>
    </label>
  );
}
