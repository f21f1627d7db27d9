import { Problem } from '../../index.js';

/** What HTTP libraries send for a request without contents, apart from white space. */
const EMPTY_BODY = /^(?:\{\s*\}|null|"")?$/;
const EMPTY_BODY_BYTES_MAX = 1024;

/**
 * For a route without a body, where ignoring one would hide a mistake.
 *
 * @param detail - Tells the client what to do instead.
 * @throws Problem INVALID_PARAMETER.
 */
export function requireEmptyBody(body: Uint8Array, detail: string): void {
  if (!isEmptyBody(body)) {
    throw new Problem('INVALID_PARAMETER', detail);
  }
}

/** Whether a body stands for none. */
export function isEmptyBody(body: Uint8Array): boolean {
  return (
    body.length === 0 || (body.length <= EMPTY_BODY_BYTES_MAX && EMPTY_BODY.test(String.fromCharCode(...body).trim()))
  );
}
