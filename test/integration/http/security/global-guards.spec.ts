import {
  ConflictException,
  ForbiddenException,
  HttpException,
  Injectable,
  UnauthorizedException,
} from '@nestjs/common';
import type { CanActivate, CallHandler, ExecutionContext, NestInterceptor } from '@nestjs/common';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { FastifyReply, FastifyRequest } from 'fastify';
import type { Observable } from 'rxjs';
import { makeDocument } from '../../../../src/http/openapi/openapi.js';
import { needsNoToken } from '../../../../src/http/requests/route-policy.decorator.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

type Method = 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE';

/** Refuses everybody at every route that is not open, with the error that the request names. */
@Injectable()
class NobodyPasses implements CanActivate {
  canActivate(context: ExecutionContext): boolean {
    const request = context.switchToHttp().getRequest<FastifyRequest>();
    if (needsNoToken(request.routeOptions.config, false)) {
      return true;
    }
    const error = errors[String(request.headers['x-refuse'])];
    if (error === undefined) {
      return false;
    }
    throw error;
  }
}

const errors: Readonly<Record<string, HttpException>> = {
  401: new UnauthorizedException('Show a token.'),
  403: new ForbiddenException('Not yours.'),
  409: new ConflictException('Somebody else has it.'),
  418: new HttpException('Ask for tea.', 418),
  429: new HttpException('Come back later.', 429),
};

/** Marks each answer, as one for tracing would. */
@Injectable()
class Marks implements NestInterceptor {
  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    context.switchToHttp().getResponse<FastifyReply>().header('x-marked', 'yes');
    return next.handle();
  }
}

const open = ['DELETE /session', 'GET /livez', 'GET /readyz', 'GET /probe'];

let guarded: HttpHarness;
let operations: { readonly name: string; readonly method: Method; readonly url: string }[];

beforeAll(async () => {
  guarded = await startHttp(
    {},
    {
      prepare: (app) => {
        app.useGlobalGuards(new NobodyPasses());
        app.useGlobalInterceptors(new Marks());
      },
    },
  );
  operations = Object.entries(makeDocument(guarded.app).paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((name) => {
      const method = name.toUpperCase() as Method;
      return { name: `${method} ${path}`, method, url: path.replace('{path}', 'some/key').replace('{id}', 'node02') };
    }),
  );
});

afterAll(() => guarded.close());

/** The same path with each letter escaped. */
function escaped(url: string): string {
  return url.replace(/[a-z]/g, (letter) => `%${letter.charCodeAt(0).toString(16)}`);
}

async function ask(method: Method, url: string, headers: Record<string, string> = {}) {
  const payload = method === 'PUT' || method === 'POST' ? { payload: '{"a":1}' } : {};
  return guarded.app.inject({ method, url, headers, ...payload });
}

describe('a guard for all routes', () => {
  test('is asked for every operation, however its path is spelled', async () => {
    const passed: string[] = [];
    for (const { name, method, url } of operations) {
      for (const spelling of [url, escaped(url), `${url}?x=1`]) {
        const { statusCode } = await ask(method, spelling, { 'x-refuse': '401' });
        if (statusCode !== 401) {
          passed.push(name);
        }
      }
    }
    expect(operations.length).toBeGreaterThan(15);
    expect([...new Set(passed)]).toEqual(open);
    expect(guarded.store.revision()).toBe(0);
  });

  test.each(['/docs', '/docs/openapi.json', '/'])('leaves %s open', async (url) => {
    expect((await ask('GET', url)).statusCode).toBeLessThan(400);
  });

  test.each([
    ['401', 'UNAUTHENTICATED', 'Show a token.'],
    ['403', 'FORBIDDEN', 'Not yours.'],
    ['409', 'CONFLICT', 'Somebody else has it.'],
    ['418', 'I_M_A_TEAPOT', 'Ask for tea.'],
    ['429', 'TOO_MANY_REQUESTS', 'Come back later.'],
    ['none: the guard just says no', 'FORBIDDEN', 'Forbidden resource'],
  ])('answers with the status that it throws, as a problem: %s', async (refuse, code, detail) => {
    // An answer to HEAD has no body.
    const closed = operations.filter((operation) => ![...open, 'HEAD /key/{path}'].includes(operation.name));
    for (const { method, url, name } of closed) {
      const answer = await ask(method, url, { 'x-refuse': refuse });
      const status = Number(refuse) || 403;
      expect([name, answer.statusCode, answer.headers['content-type']]).toEqual([
        name,
        status,
        'application/problem+json; charset=utf-8',
      ]);
      expect(answer.json()).toMatchObject({ status, code, detail });
    }
  });
});

test('an interceptor for all routes sees each of them, and its headers go out', async () => {
  for (const url of ['/livez', '/%6civez', '/readyz']) {
    expect((await ask('GET', url)).headers['x-marked']).toBe('yes');
  }
});
