/* What the headers of a request say about how its body travels. A node and `raftctl proxy` judge them alike. */

const CONTINUE = /^100-continue$/i;

interface FramingHeaders {
  readonly 'transfer-encoding'?: string | undefined;
  readonly expect?: string | undefined;
}

interface FramingFault {
  readonly code: 'UNSUPPORTED_MEDIA_TYPE' | 'EXPECTATION_FAILED';
  readonly detail: string;
}

/** Why the request must be refused; null if its body can be read. */
export function framingFaultOf({ 'transfer-encoding': codings, expect }: FramingHeaders): FramingFault | null {
  // Node's parser rejects the request unless its last coding is `chunked`, but passes on the bytes of earlier codings as if
  // they were the body. Repeated headers arrive as one list.
  if (codings?.includes(',') === true) {
    return { code: 'UNSUPPORTED_MEDIA_TYPE', detail: 'Send the body with no Transfer-Encoding other than chunked.' };
  }
  if (expect !== undefined && expect !== '' && !CONTINUE.test(expect)) {
    return { code: 'EXPECTATION_FAILED', detail: 'Only Expect: 100-continue is supported.' };
  }
  return null;
}

/**
 * Whether the client waits for `100 Continue` before it sends its body. A client of HTTP/1.0 would take that for the
 * final response (RFC 9110 §10.1.1).
 */
export function isContinueExpected({ expect }: FramingHeaders, httpVersion: string): boolean {
  return expect !== undefined && httpVersion === '1.1' && CONTINUE.test(expect);
}
