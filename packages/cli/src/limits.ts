import { sizeText } from '../../../src/shared/lib/size-text.js';
import type { LimitList, LimitStatus, PrefixLimit } from '../../../src/shared/protocol/usage.js';
import type { RaftdbClient, ReadOptions } from '../../client/src/index.js';
import { queryOf } from '../../client/src/keys.js';
import { counted } from './output/output.js';

export async function listLimits(client: RaftdbClient, level?: ReadOptions['level']): Promise<readonly LimitStatus[]> {
  return (await client.request<LimitList>('GET', `/limit${queryOf({ level })}`)).limits;
}

export function putLimit(client: RaftdbClient, { prefix, ...body }: PrefixLimit): Promise<LimitStatus> {
  return client.request<LimitStatus>('PUT', `/limit${queryOf({ prefix })}`, { body });
}

/** @returns Whether the prefix had a limit. */
export async function deleteLimit(client: RaftdbClient, prefix: string): Promise<boolean> {
  return (await client.request<{ deleted: number }>('DELETE', `/limit${queryOf({ prefix })}`)).deleted > 0;
}

/** Such as `10 MiB and 100 keys`. */
export function boundsText({ maxBytes, maxKeys }: Pick<PrefixLimit, 'maxBytes' | 'maxKeys'>): string {
  return [maxBytes === null ? [] : sizeText(maxBytes), maxKeys === null ? [] : counted(maxKeys, 'key')]
    .flat()
    .join(' and ');
}

/** Reports a limit that was just set. */
export function limitReport(status: LimitStatus): string {
  const usage = boundsText({ maxBytes: status.bytes, maxKeys: status.keys });
  const excess = status.exceeded ? ', which is above the limit, so writes that add more are refused' : '';
  return `Limited ${JSON.stringify(status.prefix)} to ${boundsText(status)}. It has ${usage}${excess}.`;
}
