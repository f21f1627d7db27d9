import type { z } from 'zod';
import { decodeText } from '../../lib/bytes.js';
import { Problem } from '../../services/context/problem.js';

/** Longest body in bytes. */
const BODY_BYTES_MAX = 16 * 1024;

/** Problems of a body that are reported at once. */
const SHOWN_PROBLEMS_MAX = 5;

interface BodyForm<T> {
  readonly schema: z.ZodType<T>;
  /** What to send, `with id, httpAddr and raftAddr`. */
  readonly hint: string;
}

/**
 * Reads the JSON object of a short request.
 *
 * @throws Problem INVALID_JSON, INVALID_PARAMETER with the names of the wrong fields, BODY_TOO_LARGE.
 */
export function readJsonBody<T>(body: Uint8Array, { schema, hint }: BodyForm<T>): T {
  if (body.length > BODY_BYTES_MAX) {
    throw new Problem('BODY_TOO_LARGE', `The body must be at most ${BODY_BYTES_MAX} bytes.`);
  }
  const parsed = schema.safeParse(parseJson(body, hint), { reportInput: false });
  if (!parsed.success) {
    const texts = parsed.error.issues.slice(0, SHOWN_PROBLEMS_MAX).map((issue) => issueText(issue, hint));
    throw new Problem('INVALID_PARAMETER', texts.join('; '));
  }
  return parsed.data;
}

function parseJson(body: Uint8Array, hint: string): unknown {
  try {
    return JSON.parse(decodeText(body));
  } catch {
    throw new Problem('INVALID_JSON', `Send one JSON object in UTF-8 ${hint}.`);
  }
}

function issueText(
  issue: { readonly code: string; readonly path: readonly PropertyKey[]; readonly message: string },
  hint: string,
): string {
  const field = issue.path.map(String).join('.');
  return issue.code === 'unrecognized_keys' || field === ''
    ? `Send only an object ${hint}`
    : `${field}: ${issue.message}`;
}
