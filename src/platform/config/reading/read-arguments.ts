import { parseArgs } from 'node:util';
import { configOption, settingOf, settingTable } from '../table/settings.js';
import type { Setting, SettingName } from '../table/settings.js';
import { adviceForName } from '../suggestions/other-names.js';
import { unexpectedArgument } from '../suggestions/unexpected-argument.js';
import { holdsData } from '../values/data-directory.js';
import { SettingsError, quote, quoteUnlessPlain } from '../values/messages.js';
import type { SettingsNote } from '../values/messages.js';
import { literalPath } from '../values/path-value.js';
import { acceptedValues } from '../values/setting-value.js';

/** A text that was given for a setting, and where: a flag, a variable, `the data directory`. */
export interface Given {
  readonly source: string;
  readonly text: string;
}

/** The settings that were given, unchecked. */
export type AllGiven = ReadonlyMap<SettingName, Given>;

/** What `--help`, `--help all` and `--version` ask for. */
export type Question = 'help' | 'helpAll' | 'version';

/** What the arguments ask for. */
export type Arguments =
  | {
      readonly kind: 'run';
      readonly given: AllGiven;
      /** Values of flags that earlier releases took for the data directory. */
      readonly flagValues: readonly string[];
      readonly notes: readonly SettingsNote[];
    }
  | { readonly kind: Question };

type Token = ReturnType<typeof tokensOf>[number];

/** Flags that can stand alone. */
const switches = settingTable.filter(({ kind }) => kind === 'flag').map(({ flag }) => flag);

/**
 * Reads the arguments after the name of the program. The values are not checked yet.
 *
 * @param hasVariable - Whether the environment names a data directory.
 * @throws SettingsError for an unknown flag, a flag without a value, and a word that is hardly meant as a data directory.
 */
export function readArguments(args: readonly string[], hasVariable: boolean): Arguments {
  const { plain, flagValues } = inPlainForm(args);
  const tokens = tokensOf(plain);
  const question = questionIn(tokens);
  if (question !== null) {
    return { kind: question };
  }
  const given = new Map<SettingName, Given>();
  const notes: SettingsNote[] = [];
  const isSpare = hasVariable || tokens.filter(({ kind }) => kind === 'positional').length > 1;
  for (const [place, token] of tokens.entries()) {
    if (token.kind === 'option-terminator' || isConfig(token)) {
      continue;
    }
    if (token.kind === 'positional') {
      notes.push(...notesOfWord(token.value, { place, before: tokens[place - 1], isSpare }));
    }
    const [setting, entry] = token.kind === 'positional' ? dataDirectory(token.value) : option(token);
    const former = given.get(setting.name);
    if (former !== undefined) {
      throw new SettingsError(givenTwice(setting, former, entry));
    }
    given.set(setting.name, entry);
  }
  return { kind: 'run', given, flagValues, notes };
}

/**
 * The files that `--config` names, else that of its variable. None for `--help` and `--version`, which must work with a broken file.
 *
 * @throws SettingsError if a name is missing.
 */
export function configFilesIn(args: readonly string[], variable: string | undefined): readonly string[] {
  const tokens = tokensOf(inPlainForm(args).plain);
  const named = tokens.filter(isConfig).map(({ value = '' }) => value);
  const [source, files] =
    named.length > 0 || variable === undefined ? [configOption.flag, named] : [configOption.env, [variable]];
  if (questionIn(tokens) !== null) {
    return [];
  }
  if (files.some((file) => file === '' || file.startsWith('-'))) {
    throw new SettingsError(`${source} needs a value; it takes the path of a .env file`);
  }
  return files;
}

function isConfig(token: Token): token is Extract<Token, { kind: 'option' }> & { readonly name: 'config' } {
  return token.kind === 'option' && token.name === 'config';
}

/**
 * Up to a bare `--`, `-id` becomes `--id`, which `parseArgs` would read as `-i -d`, and `--learner false` becomes
 * `--learner=false`, of which it would leave the second word over.
 */
function inPlainForm(args: readonly string[]): { readonly plain: string[]; readonly flagValues: readonly string[] } {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const plain: string[] = [];
  const flagValues: string[] = [];
  for (const arg of args.slice(0, end)) {
    const before = plain.at(-1) ?? '';
    if (switches.includes(before) && /^(?:true|false)$/i.test(arg)) {
      plain.splice(-1, 1, `${before}=${arg}`);
      flagValues.push(arg);
    } else {
      plain.push(/^-[A-Za-z][A-Za-z-]/.test(arg) ? `-${arg}` : arg);
    }
  }
  return { plain: [...plain, ...args.slice(end)], flagValues };
}

function tokensOf(args: string[]) {
  const options = settingTable.flatMap(({ flag, kind }) =>
    flag === null ? [] : [[flag.slice(2), { type: kind === 'flag' ? 'boolean' : 'string' }] as const],
  );
  return parseArgs({
    args,
    options: {
      ...Object.fromEntries(options),
      help: { type: 'boolean', short: 'h' },
      config: { type: 'string' },
      version: { type: 'boolean' },
    },
    // The messages of the strict form can have two lines, and it accepts repeated flags.
    strict: false,
    tokens: true,
  }).tokens;
}

export function hasQuestion(args: readonly string[]): boolean {
  return questionIn(tokensOf(inPlainForm(args).plain)) !== null;
}

/** `--help` wins over everything else on the line. A first word `help` means the same, unless it names data. */
function questionIn(tokens: readonly Token[]): Question | null {
  const names = tokens.map((token, place) => {
    const isCommand = place === 0 && token.kind === 'positional' && !holdsData(literalPath(token.value));
    return token.kind === 'option' ? token.name : isCommand ? token.value : null;
  });
  const place = names.indexOf('help');
  if (place === -1) {
    return names.includes('version') ? 'version' : null;
  }
  const [help, next] = tokens.slice(place);
  const isAll =
    (help?.kind === 'option' && help.value === 'all') || (next?.kind === 'positional' && next.value === 'all');
  return isAll ? 'helpAll' : 'help';
}

/** @throws SettingsError for a word that means something else, unless it is the name of a folder with data. */
function notesOfWord(
  word: string,
  { place, before, isSpare }: { readonly place: number; readonly before: Token | undefined; readonly isSpare: boolean },
): readonly SettingsNote[] {
  const flag = before?.kind === 'option' && before.value === undefined ? `--${before.name}` : '';
  const advice = unexpectedArgument(word, {
    isFirst: place === 0,
    behind: switches.includes(flag) ? flag : null,
    isSpare,
  });
  if (advice === null) {
    return [];
  }
  const [path, shown] = [literalPath(word), quoteUnlessPlain(word)];
  if (!holdsData(path)) {
    throw new SettingsError(
      `${shown} would be the data directory; ${advice} (a folder of this name is ${quoteUnlessPlain(`./${word}`)})`,
    );
  }
  return [{ level: 'warn', text: `${shown} is the data directory, since there are data in ${path}; ${advice}` }];
}

function dataDirectory(text: string): [Setting, Given] {
  return [settingOf('dataDir'), { source: 'the data directory', text }];
}

function option({ name, value, inlineValue }: Extract<Token, { kind: 'option' }>): [Setting, Given] {
  const flag = `--${name}`;
  const setting = settingTable.find((candidate) => candidate.flag === flag);
  if (setting === undefined) {
    const shown = name.length === 1 ? `-${name}` : flag;
    throw new SettingsError(notASetting(shown, 'flag'));
  }
  if (setting.kind === 'flag') {
    return [setting, { source: flag, text: value ?? 'true' }];
  }
  if (value === undefined) {
    throw new SettingsError(`${flag} needs a value; it takes ${acceptedValues(setting)}`);
  }
  // Without this, `-id -join x` would name the node `--join`.
  if (value.startsWith('-') && !inlineValue) {
    throw new SettingsError(`${flag} takes ${acceptedValues(setting)}, not ${quote(value)}`);
  }
  return [setting, { source: flag, text: value }];
}

/** Says that a flag or a variable is unknown, and what was probably meant. */
export function notASetting(name: string, kind: 'flag' | 'env', place?: string): string {
  return `${quoteUnlessPlain(name)}${place === undefined ? '' : ` in ${place}`} is not a setting${adviceForName(name, kind)} (raftd --help all lists them)`;
}

function givenTwice(setting: Setting, former: Given, { source, text }: Given): string {
  return setting.kind === 'directory'
    ? `${source} is given twice, as ${quote(former.text)} and ${quote(text)}: a value follows its flag, and a path with a space needs quotes`
    : `${source} is given twice; it takes ${acceptedValues(setting)}`;
}
