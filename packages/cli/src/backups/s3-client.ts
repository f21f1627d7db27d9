import { readFileSync } from 'node:fs';
import { S3Client, S3ServiceException } from '@aws-sdk/client-s3';
import { loadConfig } from '@smithy/core/config';

export interface S3Flags {
  readonly s3Endpoint?: string;
  readonly s3Addressing?: 'path' | 'virtual';
}

const connectMsMax = 10_000;
const idleMsMax = 120_000;

/** Credentials come from the SDK's default chain: variables, `~/.aws`, web identity, and container or instance roles. */
export function openS3Client({ s3Endpoint, s3Addressing }: S3Flags): S3Client {
  // The SDK is bundled, so its notice about future versions concerns no user.
  process.env.AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED ??= 'true';
  const endpoint = s3Endpoint ?? variable('AWS_ENDPOINT_URL_S3', 'AWS_ENDPOINT_URL');
  if (endpoint !== undefined && !(/^https?:\/\//i.test(endpoint) && URL.canParse(endpoint))) {
    throw new TypeError(`The S3 endpoint "${endpoint}" must be a URL that starts with https:// or http://.`);
  }
  const caFile = variable('AWS_CA_BUNDLE');
  return new S3Client({
    ...(endpoint === undefined ? {} : { endpoint }),
    region: regionProvider(),
    followRegionRedirects: true,
    forcePathStyle: s3Addressing === undefined ? endpoint !== undefined : s3Addressing === 'path',
    // Many S3-compatible servers reject the SDK's CRC headers. Parts carry an MD5, and a backup has its own SHA-256.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    // The SDK would send parts from 2 MiB on through an agent of its own, which lacks the CA below.
    expectContinueHeader: false,
    requestHandler: {
      connectionTimeout: connectMsMax,
      socketTimeout: idleMsMax,
      httpsAgent: caFile === undefined ? {} : { ca: readFileSync(caFile) },
    },
  });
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

/** The cause and the remedy of an SDK error. */
export function explainS3Error(error: Error): string {
  if (error.name === 'CredentialsProviderError') {
    return `No S3 credentials (${error.message}). Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE.`;
  }
  if (!(error instanceof S3ServiceException)) {
    const reason = error.message || ((error as NodeJS.ErrnoException).code ?? error.name);
    const remedy = /certificate/i.test(reason)
      ? 'Set AWS_CA_BUNDLE to its CA'
      : 'Check --s3-endpoint or AWS_ENDPOINT_URL';
    return `The request to the S3 server failed: ${reason}. ${remedy}.`;
  }
  const status = error.$metadata.httpStatusCode ?? 0;
  // The response to a HEAD request has no body, and so no message.
  const detail = error.message.startsWith('Unknown') ? '' : ` ${error.name}: ${error.message.replace(/\.$/, '')}`;
  return `S3 responded with ${status}${detail}.${remedies[status] ?? ''}`;
}

const remedies: Readonly<Partial<Record<number, string>>> = {
  403: ' Check the credentials, their permissions and AWS_REGION.',
  404: ' Check the bucket and the name.',
};
