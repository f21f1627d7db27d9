import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import * as nestCommon from '@nestjs/common';
import * as nestCore from '@nestjs/core';
import { build } from 'esbuild';
import type { Plugin } from 'esbuild';
import { applyEdits } from '../mutants/apply-edits.js';
import type * as entry from './client-entry.js';
import type { Defect } from './defects.js';

export type ClientModule = typeof entry;

const root = fileURLToPath(new URL('../../..', import.meta.url));

/**
 * Bundles the client from its sources.
 *
 * @param onGlobalTimer - Called in place of `setTimeout` and `setInterval`, whose timers could be neither frozen nor counted.
 * @throws EditError if the edits of the defect no longer fit the sources.
 */
export async function loadClient(defect: Defect | undefined, onGlobalTimer: () => void): Promise<ClientModule> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL('client-entry.ts', import.meta.url))],
    bundle: true,
    platform: 'node',
    format: 'cjs',
    external: ['@nestjs/*'],
    plugins: defect === undefined ? [] : [withEdits(defect)],
    write: false,
  });
  const nest: Record<string, unknown> = { '@nestjs/common': nestCommon, '@nestjs/core': nestCore };
  const module = { exports: {} };
  const scope = {
    module,
    require: (name: string): unknown => nest[name] ?? createRequire(import.meta.url)(name),
    setTimeout: onGlobalTimer,
    setInterval: onGlobalTimer,
  };
  const code = outputFiles.map(({ text }) => text).join('');
  Reflect.apply(compileFunction(code, Object.keys(scope), { filename: 'client.js' }), null, Object.values(scope));
  return module.exports as ClientModule;
}

function withEdits({ name, bug, edits }: Defect): Plugin {
  const edited = applyEdits({ id: name, bug, edits, killers: [] }, (file) => readFileSync(join(root, file), 'utf8'));
  return {
    name,
    setup(bundler) {
      bundler.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        const contents = edited.get(relative(root, path).replaceAll(sep, '/'));
        return contents === undefined ? undefined : { contents, loader: 'ts' };
      });
    },
  };
}
