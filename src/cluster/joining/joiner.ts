import { setTimeout as sleep } from 'node:timers/promises';
import { z } from 'zod';
import { expiryText, logTimeIn, unknownExpiry } from '../../api/expiry.js';
import { Backoff } from '../../lib/backoff.js';
import { oneLine } from '../../lib/one-line.js';
import type { QuietLog } from '../../lib/quiet-log.js';
import type { MemberClient } from '../asking/member-client.js';
import { askMember, memberUrl, parseAnswer } from '../asking/ask-member.js';
import type { MemberAnswer, MemberQuestion } from '../asking/ask-member.js';
import { resolvePeers } from '../founding/resolve-peers.js';
import type { PeerPlace } from '../founding/resolve-peers.js';
import { joinedSchema } from '../dto/members.dto.js';

/** Longest wait for one answer, in milliseconds; above the time that a member waits for a leader by default. */
const ATTEMPT_TIMEOUT_MS = 10_000;

/** Redirects that one attempt follows: the leader can change while it does. */
const REDIRECTS_MAX = 4;

/** Characters of an answer's detail that are shown. */
const SHOWN_TEXT_MAX = 300;

/** The members refuse this node for good: the operator must change something. */
export class JoinRefusedError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'JoinRefusedError';
  }
}

export interface JoinOptions {
  /** HTTP addresses of members, `host:port`; asked in turn. */
  readonly targets: readonly string[];
  /** Has members that follow name the leader, instead of asking it. */
  readonly viaLeader?: boolean;
  readonly self: {
    readonly id: string;
    readonly instanceId: string;
    readonly httpAddr: string;
    readonly raftAddr: string;
    /** Of a node that has data: it is refused if they belong to another cluster. */
    readonly clusterId?: string;
    /** The node stays a learner. */
    readonly learner?: true;
    /** The node replaces the instance with the same id. */
    readonly replace?: true;
  };
  /** Ends the attempts: `joinCluster` rejects with its reason. */
  readonly signal: AbortSignal;
  readonly log: QuietLog;
  readonly client: MemberClient;
  /** Pauses between two rounds over all targets. */
  readonly backoff?: Backoff;
}

/** Members of an earlier version name the field of the API, but the operator of a node types a flag. */
const replaceField = '"replace": true';
const replaceFlagAdvice = ' On a joining node, use the flag -replace.';

type Outcome =
  | { readonly kind: 'joined'; readonly clusterId: string }
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'retry'; readonly reason: string };

/**
 * Asks members to add this node until one does. Names are resolved on every attempt.
 *
 * @returns The cluster that this node belongs to from now on.
 * @throws JoinRefusedError when a member refuses for good; the reason of the signal when that ends it.
 */
export async function joinCluster(options: JoinOptions): Promise<{ clusterId: string }> {
  const { targets, signal, log, backoff = new Backoff({ firstMs: 200, maxMs: 5000 }, Math) } = options;
  for (;;) {
    // A name may stand for several members. One that does not resolve is tried as it is, which gives the reason.
    const places = (await resolvePeers(targets)) ?? targets.map((address): PeerPlace => ({ address }));
    for (const { address: target, name } of places) {
      const outcome = await ask(target, name, options);
      if (outcome.kind === 'joined') {
        return { clusterId: outcome.clusterId };
      }
      if (outcome.kind === 'refused') {
        throw new JoinRefusedError(`${target} refuses this node: ${outcome.reason}`);
      }
      log.waiting(target, `waiting to join through ${target}: ${outcome.reason}`);
    }
    await sleep(backoff.nextMs(), undefined, { signal }).catch(() => {
      signal.throwIfAborted();
    });
  }
}

async function ask(target: string, name: string | undefined, options: JoinOptions): Promise<Outcome> {
  try {
    return await attempt(target, name, options);
  } catch (error) {
    options.signal.throwIfAborted();
    return { kind: 'retry', reason: failureText(error) };
  }
}

/** Sends the request to `target` and follows redirects. */
async function attempt(
  target: string,
  name: string | undefined,
  { self, signal, client, viaLeader = false }: JoinOptions,
): Promise<Outcome> {
  const body = JSON.stringify(self);
  // Telling the time needs a quorum, which may have to reach this member at its new addresses first.
  const send = self.clusterId === undefined ? askWithExpiry : askMember;
  let url = memberUrl(target, `/join${viaLeader ? '?redirect=true' : ''}`, client);
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects += 1) {
    const question = { method: 'POST', body, signal, client, timeoutMs: ATTEMPT_TIMEOUT_MS } as const;
    // A redirect names the host itself.
    const response = await send(url, redirects === 0 ? { ...question, name } : question);
    if (response.status !== 307 && response.status !== 308) {
      return outcomeOf(response.status, response.text);
    }
    const location = new URL(response.location ?? '', url);
    if (location.protocol !== url.protocol) {
      return { kind: 'retry', reason: `it redirects to an address that is not ${url.protocol.slice(0, -1)}` };
    }
    url = location;
  }
  return { kind: 'retry', reason: `more than ${REDIRECTS_MAX} redirects` };
}

/** Without an expiry, a request that arrives late could add a node again after its removal, or replace its successor. */
async function askWithExpiry(url: URL, question: MemberQuestion): Promise<MemberAnswer> {
  const response = await askMember(url, { ...question, expiry: unknownExpiry });
  const time = logTimeIn(parseAnswer(z.looseObject({}), response.text) ?? {});
  return time === null ? response : askMember(url, { ...question, expiry: expiryText(time, question.timeoutMs) });
}

function outcomeOf(status: number, text: string): Outcome {
  if (status === 200) {
    const joined = parseAnswer(joinedSchema, text);
    return joined === null
      ? { kind: 'retry', reason: 'it returned 200 without a list of members' }
      : { kind: 'joined', clusterId: joined.clusterId };
  }
  const problem = parseAnswer(problemShape, text);
  if (problem === null) {
    return { kind: 'retry', reason: `it returned ${status} and does not understand the request` };
  }
  const { code, detail } = problem;
  const isFinal = code === 'CONFLICT' || code === 'INVALID_PARAMETER';
  const advice = detail.includes(replaceField) ? replaceFlagAdvice : '';
  return { kind: isFinal ? 'refused' : 'retry', reason: `${code}: ${oneLine(detail, SHOWN_TEXT_MAX)}${advice}` };
}

const problemShape = z.object({ code: z.string().regex(/^[A-Z_]{1,64}$/), detail: z.string() });

/** If a request is aborted, also by its timeout, the reason is the cause of its error. */
const failureShape = z.object({
  code: z.string().optional(),
  message: z.string().optional(),
  cause: z.unknown().optional(),
});

function failureText(error: unknown): string {
  const failure = failureShape.safeParse(error).data;
  const { code, message } = failureShape.safeParse(failure?.cause).data ?? failure ?? {};
  return oneLine(code ?? message ?? 'it cannot be reached', SHOWN_TEXT_MAX);
}
