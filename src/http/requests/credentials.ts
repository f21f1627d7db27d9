import type { IncomingHttpHeaders } from 'node:http';
import type { Credentials } from '../../services/auth/credentials.js';

/** A browser keeps its session in a cookie, because an `EventSource` cannot send an `Authorization` header. */
export const sessionCookie = 'raftdb-session';

const bearer = /^bearer +([^ .]+)\.([^ ]+)$/i;
const inCookie = new RegExp(`(?:^|; *)${sessionCookie}=([^;.]+)\\.([^;]+)`);
const readingMethods = ['GET', 'HEAD'];

/** The credentials of a request; null if it has none, or malformed ones. The cookie is accepted only for reads. */
export function credentialsOf(request: {
  readonly method: string;
  readonly headers: IncomingHttpHeaders;
  readonly jwt?: Credentials['jwt'];
}): Credentials | null {
  const { authorization, cookie } = request.headers;
  if (request.jwt) {
    return { id: '', secret: String(authorization), isCookie: false, jwt: request.jwt };
  }
  if (authorization === undefined && (cookie === undefined || !readingMethods.includes(request.method))) {
    return null;
  }
  const found = authorization === undefined ? inCookie.exec(cookie ?? '') : bearer.exec(authorization.trim());
  const [, id, secret] = found ?? [];
  return id === undefined || secret === undefined
    ? null
    : { id, secret, isCookie: authorization === undefined, jwt: null };
}
