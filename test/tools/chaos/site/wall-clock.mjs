// Preloaded. Shifts Date by the milliseconds in CHAOS_CLOCK_FILE. Monotonic clocks and OpenSSL's clock are not affected.
import { existsSync, readFileSync } from 'node:fs';

const file = process.env.CHAOS_CLOCK_FILE;
const readOffsetMs = () => (existsSync(file) ? Number(readFileSync(file, 'utf8')) : 0);
const trueNow = Date.now;
let offsetMs = readOffsetMs();

setInterval(() => (offsetMs = readOffsetMs()), 200).unref();
Date.now = () => trueNow() + offsetMs;
globalThis.Date = new Proxy(Date, {
  construct: (target, args, newTarget) => Reflect.construct(target, args.length > 0 ? args : [Date.now()], newTarget),
});
