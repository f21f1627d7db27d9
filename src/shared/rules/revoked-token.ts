/**
 * The expiry that marks the token of a subject as revoked (ADR 43). It needs no field of its own, so every program that reads a
 * token takes it for expired.
 */
export const revokedEndsMs = 1;

/** Whether a token remains only to keep its subject from the tokens of its groups. */
export function isRevoked(token: { readonly endsMs: number | null; readonly binding?: object | undefined }): boolean {
  return token.endsMs === revokedEndsMs && isOfSubject(token);
}

export function isOfSubject({ binding }: { readonly binding?: object | undefined }): boolean {
  return binding !== undefined && 'subject' in binding;
}
