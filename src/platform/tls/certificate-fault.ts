const notTrusted = 'its certificate is not signed by a CA that this node trusts';

/** What is wrong with the certificate of the other side, by the codes of Node and OpenSSL. */
const texts = new Map([
  ['CERT_HAS_EXPIRED', 'its certificate has expired, or the clock of this node is wrong'],
  ['CERT_NOT_YET_VALID', 'its certificate is not valid yet, or the clock of this node is wrong'],
  ['CERT_REJECTED', 'the extended key usage of its CA lacks clientAuth or serverAuth'],
  ['CERT_SIGNATURE_FAILURE', notTrusted],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', notTrusted],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'its certificate does not match the host name'],
  ['INVALID_PURPOSE', 'the extended key usage of its certificate lacks clientAuth or serverAuth'],
  ['SELF_SIGNED_CERT_IN_CHAIN', notTrusted],
  ['UNABLE_TO_GET_ISSUER_CERT', notTrusted],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', notTrusted],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', notTrusted],
]);

/** Whether the code of a failed verification depends on the clock. */
export function isValidityFault(code: string): boolean {
  return code === 'CERT_HAS_EXPIRED' || code === 'CERT_NOT_YET_VALID';
}

/** In words, with the code; null if the code is about something else. */
export function certificateFault(code: string): string | null {
  const text = texts.get(code);
  return text === undefined ? null : `${text} (${code})`;
}
