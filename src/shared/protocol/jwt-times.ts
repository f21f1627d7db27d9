/** How far the clock of an issuer may be ahead. It does not prolong a JWT. */
export const clockToleranceSeconds = 60;

/** How the detail of a 401 begins if a node refuses a JWT for its times. Clients rely on it. */
export const jwtTimeRefusals = {
  exp: 'The JWT was refused: it has expired.',
  nbf: 'The JWT was refused: it is not valid yet.',
} as const;
