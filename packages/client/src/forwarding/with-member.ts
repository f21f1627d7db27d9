import { scanMembers } from '../../../../src/shared/lib/json/json-scanner.js';

/** Above the depth of any value that a node stores, with the response around it. */
const depthMax = 1000;

/**
 * Sets a member of a JSON object. All other bytes stay, so stored values remain exact and `?pretty` keeps its effect.
 *
 * @returns The body itself if it is no object with members.
 */
export function withMember(body: Uint8Array, name: string, value: number | boolean): Uint8Array {
  const scanned = scanMembers(body, { depthMax });
  if (scanned.kind !== 'members') {
    return body;
  }
  let end = 0;
  for (const member of scanned.members) {
    const start = member.value.byteOffset - body.byteOffset;
    end = start + member.value.length;
    if (member.key === name) {
      return spliced(body, { start, end }, JSON.stringify(value));
    }
  }
  return spliced(body, { start: end, end }, `,${JSON.stringify(name)}:${JSON.stringify(value)}`);
}

function spliced(
  body: Uint8Array,
  { start, end }: { readonly start: number; readonly end: number },
  text: string,
): Uint8Array {
  return Buffer.concat([body.subarray(0, start), Buffer.from(text), body.subarray(end)]);
}
