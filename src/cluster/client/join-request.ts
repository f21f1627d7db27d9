import { z } from 'zod';
import { expiryText, logTimeIn, unknownExpiry } from '../../shared/protocol/expiry.js';
import { joinedSchema } from '../dto/members.dto.js';
import type { Joined } from '../dto/members.dto.js';
import { forLog, parseBody, problemSchema, sendRequest } from './member-request.js';
import type { MemberRequest, MemberResponse } from './member-request.js';

/** Redirects that one attempt follows: the leader can change while it does. */
const REDIRECTS_MAX = 4;

/** Members name the field of the API, but the operator of a node types a flag. */
const replaceField = '"replace": true';
const replaceFlagAdvice = ' On a joining node, use the flag --replace.';

/** The body of a node's own `POST /join`. */
export interface JoiningNode {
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
}

/** `refused` is permanent. A reason is one line for the log. */
export type JoinOutcome =
  | ({ readonly kind: 'joined' } & Joined)
  | { readonly kind: 'refused'; readonly reason: string }
  | { readonly kind: 'retry'; readonly reason: string };

/** Makes one attempt to join. Rejects only if the signal aborts. */
export async function requestJoin(
  url: string,
  node: JoiningNode,
  options: Omit<MemberRequest, 'method' | 'body'>,
): Promise<JoinOutcome> {
  // Telling the time needs a quorum, which may have to reach this member at its new addresses first.
  const send = node.clusterId === undefined ? sendWithExpiry : sendRequest;
  try {
    return await followRedirects(new URL(url), { ...options, method: 'POST', body: JSON.stringify(node) }, send);
  } catch (error) {
    options.signal?.throwIfAborted();
    return { kind: 'retry', reason: failureText(error) };
  }
}

async function followRedirects(firstUrl: URL, request: MemberRequest, send: typeof sendRequest): Promise<JoinOutcome> {
  let url = firstUrl;
  for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects += 1) {
    // A redirect names the host itself.
    const response = await send(url, redirects === 0 ? request : { ...request, name: undefined });
    if (response.status !== 307 && response.status !== 308) {
      return outcomeOf(response);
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
async function sendWithExpiry(url: URL, request: MemberRequest): Promise<MemberResponse> {
  const response = await sendRequest(url, { ...request, expiry: unknownExpiry });
  const time = logTimeIn(parseBody(z.looseObject({}), response) ?? {});
  return time === null ? response : sendRequest(url, { ...request, expiry: expiryText(time, request.timeoutMs) });
}

function outcomeOf(response: MemberResponse): JoinOutcome {
  const { status } = response;
  if (status === 200) {
    const joined = parseBody(joinedSchema, response);
    return joined === null
      ? { kind: 'retry', reason: 'it returned 200 without a list of members' }
      : { kind: 'joined', ...joined };
  }
  const problem = parseBody(problemSchema, response);
  if (problem === null) {
    return { kind: 'retry', reason: `it returned ${status} and does not understand the request` };
  }
  const { code, detail } = problem;
  const isFinal = code === 'CONFLICT' || code === 'INVALID_PARAMETER';
  const advice = detail.includes(replaceField) ? replaceFlagAdvice : '';
  return { kind: isFinal ? 'refused' : 'retry', reason: `${code}: ${forLog(detail)}${advice}` };
}

/** If a request is aborted, also by its timeout, the reason is the cause of its error. */
const failureShape = z.object({
  code: z.string().optional(),
  message: z.string().optional(),
  cause: z.unknown().optional(),
});

function failureText(error: unknown): string {
  const failure = failureShape.safeParse(error).data;
  const { code, message } = failureShape.safeParse(failure?.cause).data ?? failure ?? {};
  return forLog(code ?? message ?? 'it cannot be reached');
}
