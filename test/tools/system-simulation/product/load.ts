import { createRequire } from 'node:module';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import * as nestCommon from '@nestjs/common';
import * as nestCore from '@nestjs/core';
import { transform } from '@swc/core';
import { build } from 'esbuild';
import type { Plugin } from 'esbuild';
import { applyEdits } from '../../mutants/apply-edits.js';
import { projectRoot, readSource } from '../../mutants/sources.js';
import type { Defect } from '../defects/defects.js';
import type * as clientEntry from './client-entry.js';
import type * as serverEntry from './server-entry.js';

export type ClientModule = typeof clientEntry;
export type ServerModule = typeof serverEntry;

const require = createRequire(import.meta.url);

/** Databases, telemetry and Nest's optional packages. The rest is bundled, so that the start of a node waits for no real import. */
const serverExternals = [
  ...['typeorm', 'pg', 'better-sqlite3', '@opentelemetry/*', 'reflect-metadata'],
  ...['@nestjs/websockets', '@nestjs/platform-express', 'class-transformer', 'class-validator'],
  ...['@fastify/multipart', '@fastify/view', '@grpc/*', '@nats-io/*', 'amqp*', 'ioredis', 'kafkajs', 'mqtt'],
];

/**
 * Bundles the client from its sources. It shares Nest with the programs.
 *
 * @param onGlobalTimer - Called in place of `setTimeout` and `setInterval`, whose timers the check for leaks would miss.
 * @throws EditError if the edits of the defect no longer fit the sources.
 */
export function loadClient(defect: Defect | undefined, onGlobalTimer: () => void): Promise<ClientModule> {
  const modules: Record<string, unknown> = {
    '@nestjs/common': nestCommon,
    '@nestjs/core': nestCore,
    // Locks carry the host name and the pid, which must not change a trace.
    'node:os': { hostname: () => 'simulated' },
  };
  return load('client', defect, ['@nestjs/*'], {
    require: (name: string): unknown => modules[name] ?? require(name),
    process: Object.create(process, { pid: { value: 1 } }) as unknown,
    setTimeout: onGlobalTimer,
    setInterval: onGlobalTimer,
  });
}

/** Bundles the server from its sources. @throws EditError if the edits of the defect no longer fit them. */
export function loadServer(defect: Defect | undefined): Promise<ServerModule> {
  return load('server', defect, serverExternals, { require });
}

async function load<Module>(
  name: string,
  defect: Defect | undefined,
  external: string[],
  globals: Record<string, unknown>,
): Promise<Module> {
  const { outputFiles } = await build({
    entryPoints: [fileURLToPath(new URL(`${name}-entry.ts`, import.meta.url))],
    bundle: true,
    platform: 'node',
    format: 'cjs',
    external,
    define: { 'import.meta.url': JSON.stringify(import.meta.url) },
    supported: { 'dynamic-import': false },
    plugins: [sources(defect)],
    logLevel: 'error',
    write: false,
  });
  const scope = { ...globals, module: { exports: {} } };
  const code = outputFiles.map(({ text }) => text).join('');
  Reflect.apply(compileFunction(code, Object.keys(scope), { filename: `${name}.js` }), null, Object.values(scope));
  return scope.module.exports as Module;
}

/** Applies the edits of a defect, and adds the decorator metadata that Nest needs and esbuild cannot emit. */
function sources(defect: Defect | undefined): Plugin {
  const edited = defect && applyEdits({ ...defect, id: defect.name, killers: [] }, readSource);
  return {
    name: 'sources',
    setup(bundler) {
      bundler.onLoad({ filter: /\.ts$/ }, async ({ path }) => {
        const file = relative(projectRoot, path).replaceAll(sep, '/');
        const source = edited?.get(file) ?? readSource(file);
        const options = { configFile: join(projectRoot, '.swcrc'), sourceMaps: false, filename: path };
        return file.startsWith('src/') && /^\s*@[A-Z]/m.test(source)
          ? { contents: (await transform(source, options)).code, loader: 'js' }
          : { contents: source, loader: 'ts' };
      });
    },
  };
}
