import { parse, stringify } from 'yaml';
import { at } from '../../../src/shared/lib/assert.js';
import { manual } from './manual.js';
import { valuesFile } from './namespace.js';
import type { Namespace } from './namespace.js';

/** The manual's one command, which installs a release and applies every change. */
export const apply = at(manual('kubernetes-operations#Apply the values'), 0);
export const applyWithoutWaiting = apply.replace(' --wait', '');

/** Edits the values file as a user would: maps are merged, and `undefined` deletes a key. */
export function edit(shell: Namespace, ...changes: readonly object[]): void {
  shell.write(valuesFile, stringify(changes.reduce(merged, parse(shell.read(valuesFile)))));
}

/** Edits the values file and applies it. */
export async function change(shell: Namespace, ...changes: readonly object[]): Promise<void> {
  edit(shell, ...changes);
  await shell.run(apply);
}

export function merged(base: unknown, changes: unknown): unknown {
  if (!isMap(base) || !isMap(changes)) {
    return changes;
  }
  const entries = Object.entries(changes).map(([key, value]) => [key, merged(base[key], value)] as const);
  return { ...base, ...Object.fromEntries(entries) };
}

function isMap(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
