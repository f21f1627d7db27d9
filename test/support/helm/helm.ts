import { execFileSync, spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseAllDocuments } from 'yaml';
import { one } from './manifests.js';
import type { Manifest } from './manifests.js';
import { checkProgram, describeIf } from '../optional.js';

/** Folder of the chart. */
export const chart = fileURLToPath(new URL('../../../helm', import.meta.url));

/** The program that renders the chart: what `HELM` names, else `helm` on the path; null unless it is Helm 4 or later. */
const helm = usable(process.env.HELM ?? 'helm');

export const hasHelm = checkProgram('Helm 4', helm !== null, 'install it, or set HELM to its path');

/** `describe` where the chart can be rendered. */
export const describeWithHelm = describeIf(hasHelm);

/** Names of the sets of values in helm/ci, without their ending. */
export const variants = readdirSync(`${chart}/ci`).map((file) => file.replace(/-values\.yaml$/, ''));

/** By the arguments of helm: many tests look at the same rendering. */
const outputs = new Map<string, string>();

/** What the chart is rendered with. */
export interface Values {
  /** One of {@link variants}. */
  readonly variant?: string;
  /** Single values by their paths, as `--set` takes them. */
  readonly set?: Readonly<Record<string, string | number | boolean>>;
  /** What a values file would contain. */
  readonly file?: object;
  /** Another folder than that of the chart. */
  readonly folder?: string;
  /** Another release name than `raftdb`. */
  readonly release?: string;
  /** Further arguments of helm. */
  readonly flags?: readonly string[];
  /** Another namespace than `data`. */
  readonly namespace?: string;
}

/** Every object of the chart, as the release `raftdb` in the namespace `data`. @throws where the chart refuses the values. */
export function render(values: Values = {}): Manifest[] {
  const documents = parseAllDocuments(run(values));
  const objects = documents.map((document) => {
    if (document.errors.length > 0) {
      throw document.errors[0] ?? new Error('the chart gives no YAML');
    }
    return document.toJS() as Manifest | null;
  });
  return objects.filter((object) => object !== null);
}

export interface Dashboard {
  readonly panels: readonly {
    readonly title: string;
    readonly gridPos: { readonly x: number; readonly y: number };
    readonly targets: readonly { readonly expr: string; readonly legendFormat: string }[];
  }[];
  readonly templating: { readonly list: readonly { readonly name: string; readonly query: string }[] };
}

export function renderDashboard(): Dashboard {
  const { data } = one(render({ variant: 'monitoring' }), 'ConfigMap', 'raftdb-dashboard');
  return JSON.parse(data['raftdb.json'] ?? '') as Dashboard;
}

/** What is printed after an installation. */
export function renderNotes(values: Values = {}): string {
  const printed = run({ ...values, flags: [...(values.flags ?? []), '--dry-run=client'] }, 'install');
  return printed.slice(printed.indexOf('NOTES:'));
}

/** What the chart says to values that it does not take. @throws where it takes them. */
export function refusal(set: NonNullable<Values['set']>, folder = chart): string {
  try {
    run({ set, folder });
  } catch (error) {
    return String((error as { stderr: unknown }).stderr);
  }
  throw new Error(`the chart takes ${JSON.stringify(set)}`);
}

function run(
  { variant, file = {}, set = {}, folder = chart, release = 'raftdb', namespace = 'data', flags = [] }: Values,
  command = 'template',
): string {
  const files = variant === undefined ? [] : ['--values', `${chart}/ci/${variant}-values.yaml`];
  const single = Object.entries(set).flatMap(([path, value]) => ['--set', `${path}=${value}`]);
  const json = Object.entries(file).flatMap(([name, value]) => ['--set-json', `${name}=${JSON.stringify(value)}`]);
  const args = [command, release, folder, '--namespace', namespace, ...files, ...json, ...single, ...flags];
  const key = JSON.stringify(args);
  const output =
    outputs.get(key) ?? execFileSync(helm ?? '', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] });
  outputs.set(key, output);
  return output;
}

function usable(program: string): string | null {
  const { error, stdout } = spawnSync(program, ['version', '--short'], { encoding: 'utf8' });
  return error === undefined && Number(/\d+/.exec(stdout)?.[0]) >= 4 ? program : null;
}
