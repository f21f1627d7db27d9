/** What the bundles need of their bundlers: those with Nest in them of esbuild, and raftctl of Rolldown. */
import { isBuiltin } from 'node:module';

/** The `dependencies` that dist/ loads from node_modules. All others are bundled. */
export const unbundled = [
  // Native.
  'better-sqlite3',
  // TypeORM requires it by a name that it is given, and must get the same one.
  'pg',
  // Must come before what is decorated: a CommonJS package in the bundle runs only where it is first used.
  'reflect-metadata',
];

/** Lets the CommonJS packages in an ES module require Node's modules. */
export const requireBanner = {
  js: "import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);",
};

/** Optional packages of other packages, which ask for them where they are used. What is not there stays an import. */
export const leaveOptional = {
  name: 'leave-optional',
  setup({ onResolve, resolve }) {
    const asked = Symbol('asked');
    onResolve({ filter: /^[^./]/ }, async ({ path, pluginData, ...place }) => {
      if (pluginData === asked || place.kind === 'entry-point') {
        return undefined;
      }
      const { errors } = await resolve(path, { ...place, pluginData: asked });
      return errors.length > 0 ? { path, external: true } : undefined;
    });
  },
};

/** What is put in front of a function, and in a class, so that it has the name that it had. */
const NAMING = {
  ofAny: /^var __name = .*$/m,
  ofClass: /\b__name\(this, ("(?:[^"\\]|\\.)*")\)/g,
};

/**
 * Nest and TypeORM tell classes apart by their names, which errors have too, and many packages have a class of one name. Nobody asks for
 * the names of functions, and to define one anew for each closure would cost more than most of them do.
 *
 * @param outputFiles - Of esbuild with `keepNames`.
 */
export function nameClassesAlone(outputFiles) {
  const codes = outputFiles.filter(({ path }) => path.endsWith('.js')).map(({ text }) => text);
  if (!Object.values(NAMING).every((pattern) => codes.some((code) => code.search(pattern) !== -1))) {
    throw new Error('esbuild keeps names in another way than it did');
  }
  return outputFiles.map(({ path, text }) => ({ path, text: path.endsWith('.js') ? named(text) : text }));
}

function named(code) {
  return code
    .replace(NAMING.ofAny, 'var __name = (target) => target;')
    .replace(NAMING.ofClass, 'Object.defineProperty(this, "name", { value: $1, configurable: true })');
}

/** Modules of Node that few runs use. Loading `tls`, as `https` does, starts a thread that parses all CA certificates. */
const loadedOnUse = [
  'child_process',
  'crypto',
  'dns',
  'fs/promises',
  'https',
  'stream/promises',
  'timers/promises',
  'tls',
  'zlib',
];

/**
 * A plugin for Rolldown that loads only as much of Node as a run uses.
 *
 * An `import` of a built-in module reads all its exports, also the lazy ones: that of `node:http` loads undici and HTTP/2 for the
 * export `WebSocket`. A bundle reads the exports of a CommonJS module where they are used, so one stands in for each built-in module.
 */
export const lazyBuiltins = {
  name: 'lazy-builtins',
  // Rolldown's own helpers, whose id starts with NUL, run before any CommonJS module can.
  resolveId: (id, importer = '') =>
    isBuiltin(id) && !importer.startsWith('\0') ? `\0builtin:${id.replace(/^node:/, '')}` : null,
  load(id) {
    const name = /^\0builtin:(.*)/.exec(id)?.[1];
    return name === undefined ? null : standInFor(name);
  },
};

function standInFor(name) {
  const builtin = `process.getBuiltinModule('node:${name}')`;
  if (!loadedOnUse.includes(name)) {
    return `module.exports = ${builtin};`;
  }
  // The bundle reads `__esModule` and lists the own properties at once, but leaves the prototype alone.
  return `
    const get = (_, name) => (name === '__esModule' ? undefined : ${builtin}[name]);
    module.exports = Object.create(new Proxy({}, { get }));`;
}
