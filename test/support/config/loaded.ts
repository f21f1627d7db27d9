import { loadSettings } from '../../../src/platform/config/reading/load-settings.js';
import type { Question } from '../../../src/platform/config/reading/read-arguments.js';
import { SettingsError } from '../../../src/platform/config/values/messages.js';
import type { SettingsNote } from '../../../src/platform/config/values/messages.js';
import type { Settings } from '../../../src/platform/config/table/settings.js';

type Variables = Readonly<Record<string, string>>;

/** What a command line comes to, in a form to compare. */
export type Loaded =
  | { readonly settings: Settings; readonly notes: readonly SettingsNote[] }
  | { readonly refusal: string }
  | { readonly answer: Question };

export function loaded(args: readonly string[], env: Variables = {}): Loaded {
  try {
    const line = loadSettings(args, env);
    return line.kind === 'run' ? { settings: line.settings, notes: line.notes } : { answer: line.kind };
  } catch (error) {
    if (error instanceof SettingsError) {
      return { refusal: error.message };
    }
    throw error;
  }
}

/** @throws where the line is accepted. */
export function refusalOf(args: readonly string[], env: Variables = {}): string {
  const line = loaded(args, env);
  if (!('refusal' in line)) {
    throw new Error(`expected a refusal of ${JSON.stringify({ args, env })}`);
  }
  return line.refusal;
}

/** @throws where the line is refused. */
export function acceptedOf(args: readonly string[], env: Variables = {}): Extract<Loaded, { settings: Settings }> {
  const line = loaded(args, env);
  if (!('settings' in line)) {
    throw new Error(`expected settings, got ${JSON.stringify(line)}`);
  }
  return line;
}
