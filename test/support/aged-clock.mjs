/*
 * Importing this makes the process 50 days old, which is more than 2^32 ms. A timestamp that starts at 0 then lies
 * beyond every timeout, and a reading of the clock fits neither into a timer nor into 32 bits.
 *
 * `process.hrtime` and `os.uptime` stay as they are: they count from the start of the machine, and all its processes must
 * agree on them.
 */
const ageMs = 50 * 24 * 3_600_000;

// On the prototype, where the client's test server finds it and fake timers leave it alone.
const prototype = Object.getPrototypeOf(performance);
const nowMs = performance.now.bind(performance);
const originMs = performance.timeOrigin - ageMs;
prototype.now = () => nowMs() + ageMs;
Object.defineProperty(prototype, 'timeOrigin', { get: () => originMs });

const uptimeSeconds = process.uptime.bind(process);
process.uptime = () => uptimeSeconds() + ageMs / 1000;
