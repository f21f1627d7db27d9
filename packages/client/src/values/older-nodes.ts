import { hasCode, RaftdbError } from '../errors.js';

/** Older nodes have no code of their own for these refusals. Their messages list what they accept. */
const unknownRaw = /^This route (?!.*\braw\b)/;
const unknownEncoding = /\.encoding: (?:Unknown field|There is no such member)(?=.*\bvalue\b)(?!.*\bencoding\b)/;
const unknownKeepTtl =
  /(?:^This route |(?:^|\.keepTtl: )(?:Unknown field|There is no such member)(?=.*\bvalue\b))(?!.*\bkeepTtl\b)/;
const unknownIncrement = /(?:^|\.op: )Send one of (?=.*"put")(?!.*"increment")/;

/** Whether a node refused a write because it knows neither `?raw` nor bytes values. No attempt of that write has happened. */
export function predatesBytes(error: unknown): error is RaftdbError {
  return hasCode(error, 'INVALID_PARAMETER') && (unknownRaw.test(error.message) || unknownEncoding.test(error.message));
}

/** Rethrows the error of a write, as `UPGRADE_PENDING` if the node is too old for its bytes. */
export function explainOlderNode(cause: unknown): never {
  const message =
    'Bytes values need raftdb 0.4.0 or later; nothing was changed. Upgrade all nodes, or store the bytes as a base64 string.';
  throw predatesBytes(cause) ? upgradePending(message, cause) : cause;
}

/** Rethrows the error of a write, as `UPGRADE_PENDING` if the node is too old for its `keepTtl`. */
export function explainKeepTtl(cause: unknown): never {
  const message = 'keepTtl needs raftdb 0.5.0 or later; nothing was changed. Upgrade all nodes.';
  throw hasCode(cause, 'INVALID_PARAMETER') && unknownKeepTtl.test(cause.message)
    ? upgradePending(message, cause)
    : cause;
}

/** Whether a node refused an operation of a batch or a transaction because it knows no increments. */
export function predatesIncrements(error: unknown): error is RaftdbError {
  return hasCode(error, 'INVALID_PARAMETER') && unknownIncrement.test(error.message);
}

/** Rethrows the error of a write with an increment, as `UPGRADE_PENDING` if the node is too old for that. */
export function explainIncrement(cause: unknown): never {
  const message = 'Increments need raftdb 0.8.0 or later; nothing was changed. Upgrade all nodes.';
  throw hasCode(cause, 'NOT_FOUND') || predatesIncrements(cause) ? upgradePending(message, cause) : cause;
}

/** Rethrows the error of an erase, as `UPGRADE_PENDING` if the node is too old for that. */
export function explainErase(cause: unknown): never {
  const message = 'Erasing needs raftdb 0.8.0 or later; nothing was changed. Upgrade all nodes.';
  throw hasCode(cause, 'NOT_FOUND') ? upgradePending(message, cause) : cause;
}

function upgradePending(message: string, cause: RaftdbError): RaftdbError {
  return new RaftdbError(message, { code: 'UPGRADE_PENDING', status: cause.status, requestId: cause.requestId, cause });
}
