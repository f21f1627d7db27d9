import { mkdirSync, writeFileSync } from 'node:fs';
import { cpus, release, totalmem, type } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { programVersion } from '../../src/platform/config/reading/program-version.js';
import { buildWhereStale, projectFolder } from '../../test/support/cluster/build.js';
import { goalLines, tableLines } from './figures.js';
import type { Goal, Table } from './figures.js';

/** The command line is wrong; the message says how. */
export class UsageError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'UsageError';
  }
}

/** What a command measured. */
export interface Findings {
  /** By heading. */
  readonly tables: Readonly<Record<string, Table>>;
  readonly goals?: readonly Goal[];
}

/** Reads its flags, measures, prints tables and goals, and writes all figures to bench-results/. */
export type Command = (name: string, args: readonly string[]) => Promise<void>;

type Flags = Readonly<Record<string, string | number | boolean>>;

/** @param defaults - Of its flags. The type of a default is that of the flag, and numbers are whole. */
export function command<Known extends Flags>(
  defaults: Known,
  measure: (flags: Known) => Promise<Findings | null>,
): Command {
  return async (name, args) => {
    const flags = readFlags(args, defaults);
    buildWhereStale(console.log);
    const findings = await measure(flags);
    if (findings === null) {
      return;
    }
    const { tables, goals = [] } = findings;
    const printed = [...Object.entries(tables).map((table) => tableLines(...table)), goalLines(goals)];
    for (const lines of printed.filter(({ length }) => length > 1)) {
      console.log(`\n${lines.join('\n')}`);
    }
    mkdirSync(join(projectFolder, 'bench-results'), { recursive: true });
    const file = join(projectFolder, 'bench-results', `${new Date().toISOString().replaceAll(':', '-')}-${name}.json`);
    writeFileSync(file, JSON.stringify({ environment: environment(), flags, goals, tables }, null, 2));
    console.log(`\nThe systems and their clients shared this machine. All figures are in ${file}`);
  };
}

/**
 * A command that measures its parts one after the other; `--only` chooses among them.
 *
 * @param size - Defaults of the other flags.
 */
export function commandOfParts<Name extends string, Size extends Flags>(
  parts: Readonly<Record<Name, (size: Size) => Promise<Required<Findings>>>>,
  size: Size,
): Command {
  const names = Object.keys(parts) as Name[];
  return command({ only: names.join(','), ...size }, async (flags) => {
    const findings: Required<Findings>[] = [];
    for (const name of readNames(flags.only, names)) {
      findings.push(await parts[name](flags));
    }
    return {
      tables: Object.assign({}, ...findings.map(({ tables }) => tables)) as Findings['tables'],
      goals: findings.flatMap(({ goals }) => goals),
    };
  });
}

/** @throws UsageError for a flag that `defaults` does not have, or a value of another type. */
export function readFlags<Known extends Flags>(args: readonly string[], defaults: Known): Known {
  const options = Object.fromEntries(
    Object.entries(defaults).map(([flag, value]) => [
      flag,
      { type: typeof value === 'boolean' ? ('boolean' as const) : ('string' as const) },
    ]),
  );
  try {
    const given = Object.entries(parseArgs({ args: [...args], options }).values).map(([flag, value]) => [
      flag,
      typeof defaults[flag] === 'number' ? wholeNumber(flag, String(value)) : value,
    ]);
    return { ...defaults, ...Object.fromEntries(given) } as Known;
  } catch (error) {
    throw new UsageError(error instanceof Error ? error.message : String(error));
  }
}

/** @throws UsageError for any other text than digits. */
export function wholeNumber(flag: string, text: string): number {
  if (!/^\d+$/.test(text)) {
    throw new UsageError(`--${flag} takes a whole number, not "${text}"`);
  }
  return Number(text);
}

/** Reads names separated by commas. @throws UsageError for a name that `known` does not have. */
export function readNames<Name extends string>(text: string, known: readonly Name[]): Name[] {
  return text.split(',').map((word) => {
    const name = known.find((each) => each === word);
    if (name === undefined) {
      throw new UsageError(`there is no "${word}", only ${known.join(', ')}`);
    }
    return name;
  });
}

function environment(): Record<string, string | number> {
  return {
    raftdb: programVersion,
    node: process.version,
    system: `${type()} ${release()} ${process.arch}`,
    cpu: cpus()[0]?.model ?? 'unknown',
    cpus: cpus().length,
    memoryGiB: Math.round(totalmem() / 2 ** 30),
  };
}
