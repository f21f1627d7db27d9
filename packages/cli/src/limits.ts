import { sizeText } from '../../../src/shared/lib/size-text.js';
import type { LimitList, LimitStatus, PrefixLimit, UsageReport } from '../../../src/shared/protocol/usage.js';
import { hasCode } from '../../client/src/index.js';
import type { RaftdbClient, ReadOptions } from '../../client/src/index.js';
import { queryOf } from '../../client/src/keys.js';
import { CommandFailure, exitCodes } from './exit-codes.js';
import { counted } from './output/output.js';

export function readUsage(client: RaftdbClient, query: Parameters<typeof queryOf>[0]): Promise<UsageReport> {
  return client.request<UsageReport>('GET', `/usage${queryOf(query)}`).catch(explainOldNode);
}

export async function listLimits(client: RaftdbClient, level?: ReadOptions['level']): Promise<readonly LimitStatus[]> {
  return (await client.request<LimitList>('GET', `/limit${queryOf({ level })}`).catch(explainOldNode)).limits;
}

export function putLimit(client: RaftdbClient, { prefix, ...body }: PrefixLimit): Promise<LimitStatus> {
  return client.request<LimitStatus>('PUT', `/limit${queryOf({ prefix })}`, { body }).catch(explainOldNode);
}

/** @returns Whether the prefix had a limit. */
export async function deleteLimit(client: RaftdbClient, prefix: string): Promise<boolean> {
  const response = client.request<{ deleted: number }>('DELETE', `/limit${queryOf({ prefix })}`);
  return (await response.catch(explainOldNode)).deleted > 0;
}

/** The node lacks the routes for usage and limits. */
export class OldNodeFailure extends CommandFailure {
  constructor() {
    super(
      'The node that responded is older than 0.9.0. Name only upgraded nodes in --endpoints.',
      exitCodes.notReached,
    );
  }
}

function explainOldNode(error: unknown): never {
  throw hasCode(error, 'NOT_FOUND') ? new OldNodeFailure() : error;
}

/** Such as `10 MiB and 100 keys`. */
function boundsText({ maxBytes, maxKeys }: Pick<PrefixLimit, 'maxBytes' | 'maxKeys'>): string {
  return [maxBytes === null ? [] : sizeText(maxBytes), maxKeys === null ? [] : counted(maxKeys, 'key')]
    .flat()
    .join(' and ');
}

/** For the cell of a table. */
export function limitCell(status: LimitStatus): string {
  return `${boundsText(status)}${status.exceeded ? ' (exceeded)' : ''}`;
}

/** Reports a limit that was just set. */
export function limitReport(status: LimitStatus): string {
  const usage = boundsText({ maxBytes: status.bytes, maxKeys: status.keys });
  const excess = status.exceeded ? ', which is above the limit, so writes that add more are refused' : '';
  const state = status.keys === 0 ? 'No key has this prefix yet' : `It has ${usage}${excess}`;
  return `Limited ${JSON.stringify(status.prefix)} to ${boundsText(status)}. ${state}.`;
}
