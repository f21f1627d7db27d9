import type { Socket } from 'node:net';
import { encodingMember, revisionsJson, valueJson } from '../../../state-machine/index.js';
import type { KeyChange, KeyChanges } from '../../../state-machine/index.js';
import { HttpResponse, joinIfCapacity } from '../../index.js';
import type { BodyText, HeaderList } from '../../index.js';
import { contentHeaders } from '../shared/content-headers.js';

/** 200 with the changes of one key, newest first. */
export function historyResponse(read: {
  readonly key: string;
  readonly changes: KeyChanges;
  readonly revision: number;
  readonly headers: HeaderList;
  readonly socket: Socket;
}): HttpResponse {
  const parts: BodyText[] = [`{"key":${JSON.stringify(read.key)},"changes":[`];
  for (const [index, change] of read.changes.changes.entries()) {
    parts.push(index === 0 ? '' : ',', ...changeParts(change));
  }
  parts.push(`],"next":${JSON.stringify(read.changes.next)},"revision":${read.revision}}\n`);
  return new HttpResponse(200, [...contentHeaders, ...read.headers], joinIfCapacity(read.socket, parts));
}

function changeParts({ revision, stored, reason, timeMs, tokenName }: KeyChange): BodyText[] {
  const time = timeMs === null ? null : new Date(timeMs).toISOString();
  const who = `"time":${JSON.stringify(time)},"token":${JSON.stringify(tokenName === '' ? null : tokenName)}}`;
  if (stored === null) {
    return [`{"revision":${revision},"type":"delete","reason":"${reason ?? 'deleted'}",${who}`];
  }
  return [
    `{"revision":${revision},"type":"put","value":`,
    valueJson(stored),
    `${encodingMember(stored)},${revisionsJson(stored)},${who}`,
  ];
}
