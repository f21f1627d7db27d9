/**
 * Node's own globals. The build substitutes each export for the global of that name throughout the bundled server, so that the server
 * works under fake timers and in jsdom.
 */
import { Buffer } from 'node:buffer';
import { runInThisContext } from 'node:vm';

export { URL, URLSearchParams } from 'node:url';
export { TextDecoder, TextEncoder } from 'node:util';
export { performance } from './perf-hooks.js';

/** Jest fakes and replaces globals only in the context of the test. This is the main context. */
const main = runInThisContext('globalThis') as typeof globalThis;

export const setTimeout = original(main, 'setTimeout');
export const clearTimeout = original(main, 'clearTimeout');
export const setInterval = original(main, 'setInterval');
export const clearInterval = original(main, 'clearInterval');
export const setImmediate = original(main, 'setImmediate');
export const clearImmediate = original(main, 'clearImmediate');
export const queueMicrotask = original(main, 'queueMicrotask');
export const Date = original(main, 'Date');

const nextTick = original(main.process, 'nextTick');
const hrtime = original(main.process, 'hrtime');
export { nextTick as 'process.nextTick', hrtime as 'process.hrtime' };

// jsdom lacks these, or has its own versions.
export const { AbortController, AbortSignal, crypto, structuredClone } = main;

// Vitest's jsdom environment replaces these two in the main context, so that a Buffer is no instance of them.
export const Uint8Array = Object.getPrototypeOf(Buffer) as Uint8ArrayConstructor;
export const ArrayBuffer = Buffer.alloc(0).buffer.constructor;

/** Vitest fakes the main context, possibly before this file is loaded. Sinon's fake clock, which it uses, keeps what it replaced. */
function original<Owner, Name extends keyof Owner & string>(owner: Owner, name: Name): Owner[Name] {
  const { clock } = owner[name] as { readonly clock?: Readonly<Record<string, Owner[Name]>> };
  return clock?.[`_${name}`] ?? owner[name];
}
