/** Errors for an address that this machine cannot dial at all, such as one of IPv6 where that is switched off. */
const unusableCodes = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT', 'ENETUNREACH']);

/**
 * The system's code for the error of a socket. Nest reports errors of framing as strings, which have none.
 *
 * For a name with several addresses, Node reports the code of the first. Here it is `ECONNREFUSED` only if all usable addresses refused.
 */
export function codeOf(error: unknown): string {
  const { code, errors } = (error ?? {}) as { readonly code?: unknown; readonly errors?: unknown };
  const codes = Array.isArray(errors) ? errors.map(codeOf).filter((each) => !unusableCodes.has(each)) : [];
  return codes.find((each) => each !== 'ECONNREFUSED') ?? codes[0] ?? (typeof code === 'string' ? code : 'ERROR');
}
