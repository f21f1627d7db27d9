import { decodeJwt, errors, jwtVerify } from 'jose';
import type { JWTPayload, JWTVerifyGetKey } from 'jose';
import { clockToleranceSeconds, jwtTimeRefusals } from '../../shared/protocol/jwt-times.js';
import type { IssuerSettings } from '../../platform/config/values/jwt-issuers.js';
import { Problem } from '../context/problem.js';
import { timeRefusal } from '../context/time-refusal.js';
import { identityName } from './identity.js';
import type { Identity } from './identity.js';
import type { Issuer, IssuerKeys } from './issuer.js';

/** Asymmetric ones only: with HMAC, a public key could be made to serve as the secret. */
const algorithms = [
  'EdDSA',
  'Ed25519',
  ...['RS', 'PS', 'ES'].flatMap((kind) => [`${kind}256`, `${kind}384`, `${kind}512`]),
];

/** Each key that is tried on a JWT is a job for Node's thread pool. */
const triedKeysMax = 32;

/** An identity, valid while its issuer has these keys. */
export interface Verified {
  readonly identity: Identity;
  readonly issuer: Issuer;
  readonly keys: IssuerKeys;
}

/** Uses no address or key from the JWT itself. @returns Problem UNAUTHENTICATED, or NOT_READY if the issuer must be asked and is down. */
export async function verifyJwt(jwt: string, issuers: readonly Issuer[]): Promise<Verified | Problem> {
  try {
    const candidates = candidatesFor(decodeJwt(jwt), issuers);
    if (candidates.length === 0) {
      return refusal('its issuer is not in --jwt-issuers');
    }
    for (const issuer of candidates) {
      const verified = await verifyWith(jwt, issuer);
      if (verified !== null) {
        return verified;
      }
    }
    return await verifyAfterRefresh(jwt, candidates);
  } catch (error) {
    return error instanceof Problem ? error : refusalOf(error);
  }
}

/**
 * The issuers whose keys may have signed a JWT, best match first. Its `iss` cannot decide alone: Kubernetes clusters share a default
 * name, and an API server can have several names, of which it announces only the first.
 */
function candidatesFor({ iss = '', sub }: JWTPayload, issuers: readonly Issuer[]): Issuer[] {
  const named = issuers.filter((issuer) => issuer.isNamed(iss));
  const isServiceAccount = String(sub).startsWith('system:serviceaccount:');
  return [
    ...named.sort((left, right) => Number(left.isApiServer) - Number(right.isApiServer)),
    ...issuers.filter((issuer) => isServiceAccount && issuer.isApiServer && !named.includes(issuer)),
  ];
}

/** Keeps the order of the candidates, so that an identity does not depend on which of them responds first. */
async function verifyAfterRefresh(jwt: string, candidates: readonly Issuer[]): Promise<Verified | Problem> {
  const refreshes = candidates.map((issuer) => ({ issuer, isRefreshed: issuer.refresh() }));
  let problem = refusal('no key of its issuer has signed it');
  for (const { issuer, isRefreshed } of refreshes) {
    if (!(await isRefreshed)) {
      const detail = `No known key has signed the JWT, and the keys of the issuer ${issuer.settings.name} cannot be loaded; the node's log says why. Nothing was changed.`;
      problem = new Problem('NOT_READY', detail);
    }
    const verified = await verifyWith(jwt, issuer);
    if (verified !== null) {
      return verified;
    }
  }
  return problem;
}

/** Null if none of the present keys has signed it. */
async function verifyWith(jwt: string, issuer: Issuer): Promise<Verified | null> {
  const { keys, settings } = issuer;
  if (keys === null) {
    return null;
  }
  const options = {
    algorithms,
    ...(!issuer.isApiServer && { issuer: keys.metadata.issuer }),
    audience: [settings.audience ?? [], settings.clientId ?? []].flat(),
    requiredClaims: ['exp'],
    clockTolerance: clockToleranceSeconds,
    currentDate: new Date(Date.now()),
  };
  // Without `kid`, several keys may fit.
  const finders = [keys.find];
  for (const find of finders) {
    try {
      return { identity: identityOf((await jwtVerify(jwt, find, options)).payload, settings), issuer, keys };
    } catch (error) {
      if (error instanceof errors.JWKSMultipleMatchingKeys) {
        finders.push(...(await findersOf(error)));
      } else if (!(
        error instanceof errors.JWKSNoMatchingKey || error instanceof errors.JWSSignatureVerificationFailed
      )) {
        throw error;
      }
    }
  }
  return null;
}

async function findersOf(matches: errors.JWKSMultipleMatchingKeys): Promise<JWTVerifyGetKey[]> {
  const finders: JWTVerifyGetKey[] = [];
  for await (const key of matches) {
    if (finders.push(() => key) === triedKeysMax) {
      break;
    }
  }
  return finders;
}

function identityOf(
  claims: JWTPayload,
  { name, subjectClaim = 'sub', groupsClaim = 'groups' }: IssuerSettings,
): Identity {
  const subject = claims[subjectClaim];
  const endsMs = Math.min(Math.floor(Number(claims.exp) * 1000), Number.MAX_SAFE_INTEGER);
  if (endsMs <= Date.now()) {
    throw timeRefusal(jwtTimeRefusals.exp);
  }
  if (typeof subject !== 'string' || subject === '') {
    throw refusal(`it has no claim "${subjectClaim}"`);
  }
  // Some providers let users enter any address.
  if (subjectClaim === 'email' && claims.email_verified !== true) {
    throw refusal('its email address is not verified');
  }
  const groups = [claims[groupsClaim]].flat().filter((group) => typeof group === 'string');
  return { issuer: name, subject, groups, name: identityName(name, subject), endsMs };
}

function refusalOf(error: unknown): Problem {
  if (error instanceof errors.JWTExpired) {
    return timeRefusal(jwtTimeRefusals.exp);
  }
  if (error instanceof errors.JWTClaimValidationFailed) {
    if (error.claim === 'nbf' && error.reason === 'check_failed') {
      return timeRefusal(jwtTimeRefusals.nbf);
    }
    return refusal(
      error.claim === 'aud' ? 'it is for another audience' : `its claim "${error.claim}" is missing or wrong`,
    );
  }
  return refusal(
    error instanceof errors.JOSEAlgNotAllowed
      ? 'its algorithm is not asymmetric'
      : 'it is malformed, or its key is too weak',
  );
}

function refusal(reason: string): Problem {
  return new Problem('UNAUTHENTICATED', `The JWT was refused: ${reason}. Nothing was changed.`);
}
