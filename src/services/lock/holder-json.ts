import type { Holder } from '../../shared/protocol/answers.js';
import { decodeText } from '../../shared/lib/bytes.js';

/** The holder of a lock as JSON. Its value keeps the text that was written. */
export function holderJson(name: string, { fence, value }: Omit<Holder<Uint8Array>, 'name'>): string {
  return `{"name":${JSON.stringify(name)},"fence":${fence},"value":${decodeText(value)}}`;
}
