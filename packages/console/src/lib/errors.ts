import { RaftdbError } from 'raftdb-client';
import type { ErrorCode } from 'raftdb-client';

export interface ErrorText {
  readonly title: string;
  readonly detail: string;
}

const titles: Partial<Record<ErrorCode, string>> = {
  BODY_TOO_LARGE: 'The request is too large',
  CONDITION_FAILED: 'The key has changed',
  FORBIDDEN: 'Permission denied',
  INVALID_SCHEMA: 'The schema cannot be used',
  LEASE_NOT_FOUND: 'The lease has expired or was revoked',
  NO_LEADER: 'The cluster has no leader',
  NOT_READY: 'The node is not ready',
  OVERLOADED: 'The node is overloaded',
  SCHEMA_VIOLATION: 'The value breaks a schema',
  TOO_MANY_REQUESTS: 'Too many requests',
  UPGRADE_PENDING: 'Not available until the upgrade is complete',
};

export function asError(thrown: unknown): Error {
  return thrown instanceof Error ? thrown : new Error(String(thrown));
}

/** What went wrong and what to do. A write whose outcome is unknown is never called a failure. */
export function describeError(error: Error): ErrorText {
  if (!(error instanceof RaftdbError)) {
    return { title: error.message, detail: '' };
  }
  if (error.mayHaveHappened) {
    return {
      title: 'The outcome is unknown',
      detail: 'The change may have been applied, or may still be. Check the current state before you repeat it.',
    };
  }
  switch (error.code) {
    case 'UNREACHABLE':
      return {
        title: 'The node does not respond',
        detail: 'Check the node, and any proxy or port-forward on the way.',
      };
    case 'UNEXPECTED_ANSWER':
      return {
        title: 'The response is not from raftdb',
        detail: `A proxy responded with status ${String(error.status)}. Check the proxy and the node behind it.`,
      };
    case 'UNAUTHENTICATED':
      return {
        title: 'The token was not accepted',
        detail: error.message.includes('JWT')
          ? error.message
          : 'It is wrong, has expired or was revoked. Nothing was changed.',
      };
    case 'STORAGE_FULL':
      return {
        title: error.details.prefix === undefined ? 'The store is full' : 'The folder has reached its limit',
        detail: error.message,
      };
    case 'VALUE_TOO_LARGE':
      return {
        title: 'The value is too large',
        detail: `${error.message} Nothing was changed. The limit is the nodes' --value-bytes-max. Typed text counts with its JSON escapes, an uploaded file without.`,
      };
    default:
      return { title: titles[error.code] ?? 'The request failed', detail: error.message };
  }
}

/** Why work that takes several steps has stopped after some of them. */
export function nextStepText(cause: unknown): string {
  const { title, detail } = describeError(asError(cause));
  return `The next step: ${title.replace(/\.$/, '')}. ${detail.replace('Nothing was changed. ', '')}`;
}
