import { Problem } from '../../services/context/problem.js';
import { framingFaultOf } from '../../shared/protocol/framing.js';
import { hideContentType } from './content-types.js';
import { refuseCrossSiteWrite } from './csrf.js';
import type { RequestHead } from './csrf.js';
import type { RequestHook } from './request-hook.js';

const CHARSET = /;\s*charset\s*=\s*"?([^";\s]*)/gi;
const UTF_8 = /^utf-?8$/i;
const RAW = /[?&]raw(?:=(?:true)?)?(?:[&#]|$)/i;

/**
 * Refuses cross-site writes, and headers that announce a body which the node cannot read.
 *
 * @throws Problem CROSS_SITE, UNSUPPORTED_MEDIA_TYPE, EXPECTATION_FAILED.
 */
export const checkHeaders: RequestHook = (request, _reply, done) => {
  refuseCrossSiteWrite(request);
  requirePlainUtf8(request);
  requireKnownFraming(request);
  // Last, because the checks above read it.
  hideContentType(request.raw);
  done();
};

/** Refuses compressed bodies, and charsets other than UTF-8 unless the body is stored as it is. */
function requirePlainUtf8({ url, headers }: RequestHead): void {
  const encoding = headers['content-encoding']?.trim().toLowerCase() ?? 'identity';
  if (encoding !== 'identity' && encoding !== '') {
    throw new Problem('UNSUPPORTED_MEDIA_TYPE', 'Send the body as it is, without a Content-Encoding.');
  }
  const type = headers['content-type'];
  if (type?.includes('=') !== true || RAW.test(url)) {
    return;
  }
  for (const [, charset = ''] of type.matchAll(CHARSET)) {
    if (!UTF_8.test(charset)) {
      throw new Problem('UNSUPPORTED_MEDIA_TYPE', 'Send the body in UTF-8.');
    }
  }
}

function requireKnownFraming({ headers }: RequestHead): void {
  const fault = framingFaultOf(headers);
  if (fault !== null) {
    throw new Problem(fault.code, fault.detail);
  }
}
