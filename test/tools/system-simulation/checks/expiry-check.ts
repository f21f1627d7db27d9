import type { Entry } from '../../../../src/raft/index.js';
import { driftMax } from '../kernel/simulated-process.js';
import type { Program } from '../program/program.js';
import { responseMsMax } from '../traffic/exchange.js';

/** A write expires this long after the end of its timeout. */
const graceMs = 1000;

/** A client estimates the log time from a response that is at most so old. */
const sampleAgeMsMax = 30_000 / (1 - driftMax);

interface Call {
  readonly name: string;
  readonly program: Program;
  readonly startedMs: number;
  readonly firstSentMs: number;
  readonly lastSentMs: number;
  readonly timeoutMs: number;
}

/** Requires that the entry of a write precedes its expiry. The limit follows from the call and the network, so a wrong header cannot move it. */
export function requireUnexpired(call: Call, entry: Entry): void {
  const { name, program, startedMs, firstSentMs, timeoutMs } = call;
  const { clock, report } = program.world;
  if (clock.nowMs <= startedMs + timeoutMs) {
    return;
  }
  report.count('writeAppliedAfterTimeout');
  // The wait for earlier writes to its key postpones the expiry. The timeout ends that wait.
  const waitedMs = Math.min(firstSentMs - startedMs, timeoutMs);
  const overdueMs = entry.timeMs - logLeadMsOf(call) - startedMs - timeoutMs;
  const limitMs = graceMs + waitedMs + Math.ceil(driftMax * sampleAgeMsMax) + sampleDelayMsOf(call) + responseMsMax;
  if (overdueMs > limitMs) {
    report.violate('expiry', `${name} took effect ${overdueMs} ms after its timeout; the limit is ${limitMs} ms`);
  }
}

/** How far log time was ahead of virtual time, at most, when the client can have sampled it. It falls behind while nobody leads. */
function logLeadMsOf({ program, startedMs }: Call): number {
  const { commits } = program.world.epoch;
  // Entries that have waited for a quorum understate the lead, so the last commit before the call always counts.
  const previousMs = commits.findLast(({ atMs }) => atMs <= startedMs)?.atMs ?? Infinity;
  return commits
    .filter(({ atMs }) => atMs >= Math.min(previousMs, startedMs - sampleAgeMsMax))
    .reduce((leadMs, { entry, atMs }) => Math.max(leadMs, entry.timeMs - atMs), -Infinity);
}

/** The longest delay of a request from whose response an attempt can have estimated the log time. */
function sampleDelayMsOf({ program, startedMs, lastSentMs }: Call): number {
  return program.transport
    .exchangesSince(startedMs - sampleAgeMsMax)
    .filter(({ request, sentMs, status }) => request.method !== 'GET' && sentMs < lastSentMs && status !== null)
    .reduce((longestMs, { requestDelayMs }) => Math.max(longestMs, requestDelayMs), 0);
}
