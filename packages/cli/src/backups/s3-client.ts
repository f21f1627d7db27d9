import { readFileSync } from 'node:fs';
import { S3Client } from '@aws-sdk/client-s3';
import { loadConfig } from '@smithy/core/config';
import { proxyOptions } from '../../../../src/shared/io/proxy-options.js';
import { explainCredentialsError, explainS3Error } from './s3-errors.js';

export interface S3Flags {
  readonly s3Endpoint?: string;
  readonly s3Addressing?: 'path' | 'virtual';
}

const connectMsMax = 10_000;

/** Shorter, so that the error names a silent proxy. */
const tunnelMsMax = connectMsMax / 2;

/**
 * Credentials come from the SDK's default chain: variables, `~/.aws`, web identity, and container or instance roles. The errors of
 * its requests name cause and remedy.
 *
 * @param idleMsMax - How long a request may make no progress. It does not limit a slow transfer.
 */
export function openS3Client({ s3Endpoint, s3Addressing }: S3Flags, idleMsMax = 120_000): S3Client {
  // The SDK is bundled, so its notice about future versions concerns no user.
  process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= 'true';
  const endpoint = s3Endpoint ?? variable('AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL');
  if (endpoint !== undefined && !(/^https?:\/\//i.test(endpoint) && URL.parse(endpoint) !== null)) {
    throw new TypeError(`The S3 endpoint "${endpoint}" must be a URL that starts with https:// or http://.`);
  }
  const caFile = variable('AWS_CA_BUNDLE');
  const client = new S3Client({
    ...(endpoint === undefined ? {} : { endpoint }),
    region: regionProvider(),
    followRegionRedirects: true,
    forcePathStyle: s3Addressing === undefined ? endpoint !== undefined : s3Addressing === 'path',
    // Many S3-compatible servers reject the SDK's CRC headers. Parts carry an MD5, and a backup has its own SHA-256.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    // The SDK would send parts from 2 MiB on through an agent of its own, which lacks the proxy and the CA below.
    expectContinueHeader: false,
    requestHandler: {
      connectionTimeout: connectMsMax,
      socketTimeout: idleMsMax,
      httpsAgent: { ...proxyOptions(tunnelMsMax), ...(caFile !== undefined && { ca: readFileSync(caFile) }) },
    },
  });
  client.middlewareStack.add(
    (next) => async (request) => {
      // Resolved apart, because an error of STS or of a token file cannot be told from one of S3 later. The SDK caches the result.
      await client.config.credentials().catch(failWith(explainCredentialsError));
      return next(request).catch(failWith(explainS3Error));
    },
    // Outermost, so that retries and region redirects still see the SDK's own errors.
    { step: 'initialize', priority: 'high' },
  );
  return client;
}

/** The first of the variables that is not empty. */
function variable(...names: readonly string[]): string | undefined {
  return names.map((name) => process.env[name]?.trim() ?? '').find((value) => value !== '');
}

/** The SDK would ask the instance metadata service and then fail. Servers without regions accept us-east-1, and AWS redirects from there. */
function regionProvider(): () => Promise<string> {
  return loadConfig({
    environmentVariableSelector: () => variable('AWS_REGION', 'AWS_DEFAULT_REGION'),
    configFileSelector: (profile) => profile.region,
    default: 'us-east-1',
  });
}

function failWith(explain: (error: Error) => string): (cause: unknown) => never {
  return (cause) => {
    throw new Error(explain(cause as Error), { cause });
  };
}
