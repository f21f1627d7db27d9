import type { JsonFormat } from '../json-format.js';
import type { HttpAnswer } from '../transport/transport.js';
import { fromBase64 } from './bytes.js';

/** The response does not tell whether its value is a string or bytes. */
export const ambiguous = Symbol('string or bytes');

const endsInBase64 = /:\s*"[A-Za-z0-9+/]*={0,2}"\s*\}\s*$/;

/**
 * The value in `{"KEY": VALUE}`, where only a header marks bytes. Nodes always send `Raftdb-Revision`: without it, a proxy or a browser
 * hides their headers.
 */
export function parsePlainValue(text: string, response: HttpAnswer, format: JsonFormat): unknown {
  if (response.header('raftdb-encoding') === 'base64') {
    return fromBase64(onlyMember(JSON.parse(text)) as string);
  }
  if (response.header('raftdb-revision') === null && endsInBase64.test(text)) {
    return ambiguous;
  }
  return onlyMember(format.parse(text));
}

function onlyMember(body: unknown): unknown {
  return Object.values(body as object)[0];
}
