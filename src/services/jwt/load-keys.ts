import type { JSONWebKeySet } from 'jose';
import { z } from 'zod';
import type { ProviderMetadata } from '../../shared/protocol/tokens.js';
import { isTrustworthy } from '../../platform/config/values/jwt-issuers.js';
import type { IssuerSettings } from '../../platform/config/values/jwt-issuers.js';
import { readMountedText } from '../../shared/io/mounted-files.js';
import { requestJson } from '../../platform/process/request-json.js';
import { readServiceAccount } from '../../platform/process/service-account.js';
import { checkedKeySet } from './key-set.js';

const endpoint = z.string().refine(isTrustworthy).optional().catch(undefined);
const discoverySchema = z.object({
  issuer: z.string(),
  jwks_uri: endpoint,
  authorization_endpoint: endpoint,
  token_endpoint: endpoint,
  id_token_signing_alg_values_supported: z.array(z.string()).optional(),
});

export interface LoadedKeys {
  readonly metadata: ProviderMetadata;
  readonly keySet: JSONWebKeySet;
}

/** Reads the public keys of an issuer from where its settings say. @throws Error with the reason. */
export async function loadKeys(settings: IssuerSettings, signal: AbortSignal): Promise<LoadedKeys> {
  const { metadata, keySet } = await readKeys(settings, signal);
  return { metadata, keySet: checkedKeySet(keySet, { mayBeEmpty: settings.keysFile !== undefined }) };
}

async function readKeys(
  settings: IssuerSettings,
  signal: AbortSignal,
): Promise<{ readonly metadata: ProviderMetadata; readonly keySet: unknown }> {
  const { url, keysFile, caFile, serviceAccountDir } = settings;
  if (keysFile !== undefined) {
    return { metadata: { issuer: url }, keySet: JSON.parse(await readMountedText(keysFile)) };
  }
  const base = baseOf(url);
  const request = {
    signal,
    ca: caFile === undefined ? undefined : await readMountedText(caFile),
    ...(serviceAccountDir !== undefined && (await readServiceAccount(serviceAccountDir))),
  };
  const { data: metadata } = discoverySchema.safeParse(
    await requestJson(`${base}/.well-known/openid-configuration`, request),
  );
  if (metadata === undefined) {
    throw new Error(`${url} has no valid discovery document`);
  }
  if (serviceAccountDir !== undefined) {
    // The document may name a public address, to which the token must not go.
    return { metadata, keySet: await requestJson(`${base}/openid/v1/jwks`, request) };
  }
  if (baseOf(metadata.issuer) !== base) {
    throw new Error(`${url} calls itself ${metadata.issuer}: use that as its url`);
  }
  if (metadata.jwks_uri === undefined) {
    throw new Error(`${url} names no https:// address for its keys`);
  }
  return { metadata, keySet: await requestJson(metadata.jwks_uri, request) };
}

/** Providers and their users differ in whether an issuer's URL ends with a slash. */
export function baseOf(issuerUrl: string): string {
  return issuerUrl.replace(/\/$/, '');
}
