import { createParamDecorator } from '@nestjs/common';
import type { ExecutionContext } from '@nestjs/common';
import type { FastifyRequest } from 'fastify';
import type { z } from 'zod';
import { decodeText } from '../../shared/lib/bytes.js';
import { Problem } from '../../services/context/problem.js';
import { textBodyOf } from './api-request.js';

/** Longest body in bytes. */
const BODY_BYTES_MAX = 16 * 1024;

/** The most validation errors that one response lists. */
const SHOWN_PROBLEMS_MAX = 5;

interface BodyForm<T> {
  readonly schema: z.ZodType<T>;
  /** Completes "Send one JSON object" in errors, as in `with id, httpAddr and raftAddr`. */
  readonly hint: string;
}

/** Like `ParameterDecorator`, but compiles only if the parameter accepts a `Body`. */
type BodyDecorator<Body> = <Target, Method extends keyof Target & string, Index extends number>(
  target: Target,
  method: Method,
  index: Target[Method] extends (...parameters: infer All) => unknown
    ? [Body] extends [All[Index]]
      ? Index
      : never
    : never,
) => void;

const parsedBody = createParamDecorator((form: BodyForm<unknown>, context: ExecutionContext) =>
  readJsonBody(textBodyOf(context.getArgByIndex<FastifyRequest>(0)), form),
);

/**
 * Injects the body as {@link readJsonBody} reads it. Put it before `@ParsedRequest()`: Nest resolves parameters from
 * last to first, and an error in the query must be reported first.
 */
export function JsonBody<Body>(schema: z.ZodType<Body>, hint: string): BodyDecorator<Body> {
  return parsedBody({ schema, hint }) as BodyDecorator<Body>;
}

/**
 * Parses and validates a short JSON body. A handler calls it directly only if its body is optional.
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
