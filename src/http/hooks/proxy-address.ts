import { TrustedProxies } from '../requests/trusted-proxies.js';
import type { RequestHook } from './request-hook.js';

/** Sets `request.ip` from `X-Forwarded-For`. Null if no proxy is trusted. */
export function resolveProxyAddress(trustedProxies: readonly string[]): RequestHook | null {
  if (trustedProxies.length === 0) {
    return null;
  }
  const proxies = new TrustedProxies(trustedProxies);
  return (request, _reply, done) => {
    const forwardedFor = request.headers['x-forwarded-for'];
    if (typeof forwardedFor === 'string') {
      const value = proxies.clientAddress(request.raw.socket.remoteAddress ?? '', forwardedFor);
      Object.defineProperty(request, 'ip', { value });
    }
    done();
  };
}
