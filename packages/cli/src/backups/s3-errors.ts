import { S3ServiceException } from '@aws-sdk/client-s3';
import { withoutCredentials } from '../../../../src/shared/io/proxy-options.js';

const remedies: Readonly<Partial<Record<number, string>>> = {
  403: ' Check the credentials, their permissions and AWS_REGION.',
  404: ' Check the bucket and the name.',
};

const kmsRemedy = ' Check the KMS key of the bucket, and the permissions kms:GenerateDataKey and kms:Decrypt.';
const linkRemedy = 'Check the server, and the network and any proxy on the way.';

/** The cause and the remedy of a failure to get credentials. */
export function explainCredentialsError(error: Error): string {
  if (error.name === 'CredentialsProviderError') {
    return `No S3 credentials (${error.message}). Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE.`;
  }
  const reason = '$fault' in error ? `${error.name}: ${reasonOf(error)}` : reasonOf(error);
  return `Cannot get S3 credentials: ${reason}. Check the role (AWS_ROLE_ARN or AWS_PROFILE), its trust policy and token file, and the connection to STS.`;
}

/** The cause and the remedy of a failed request to S3. */
export function explainS3Error(error: Error): string {
  if (!(error instanceof S3ServiceException)) {
    return explainNetworkError(error);
  }
  const status = error.$metadata.httpStatusCode ?? 0;
  // The response to a HEAD request has no body, and so no message.
  const detail = error.message.startsWith('Unknown') ? '' : ` ${error.name}: ${reasonOf(error)}`;
  return `S3 responded with ${status}${detail}.${/\bkms[:.]/i.test(detail) ? kmsRemedy : (remedies[status] ?? '')}`;
}

function explainNetworkError(error: NodeJS.ErrnoException): string {
  const reason = reasonOf(error);
  // The SDK names every broken connection TimeoutError, so only the message tells a stall.
  const idleMs = /after (\d+) ms of inactivity/.exec(reason)?.[1];
  if (idleMs !== undefined) {
    return `The transfer with the S3 server stalled for ${Number(idleMs) / 1000}s. ${linkRemedy}`;
  }
  if (error.code === 'ERR_PROXY_TUNNEL') {
    return `The proxy did not connect to the S3 server: ${reason}. Check HTTPS_PROXY, or add the server to NO_PROXY.`;
  }
  if (error.code === 'ECONNRESET' || error.code === 'EPIPE') {
    return `The connection to the S3 server broke off (${error.code}). ${linkRemedy}`;
  }
  const status = (error as Partial<S3ServiceException>).$metadata?.httpStatusCode;
  if (status !== undefined && reason.includes('Deserialization error')) {
    return `A response with status ${status} is not from S3. Check --s3-endpoint or AWS_ENDPOINT_URL, and any proxy on the way.`;
  }
  const remedy = /certificate/i.test(reason)
    ? 'Set AWS_CA_BUNDLE to its CA'
    : 'Check --s3-endpoint or AWS_ENDPOINT_URL';
  return `The request to the S3 server failed: ${reason}. ${remedy}.`;
}

function reasonOf({ message, code, name }: NodeJS.ErrnoException): string {
  return withoutCredentials(message).replace(/\.$/, '') || (code ?? name);
}
