import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { assert } from '../../../../src/shared/lib/assert.js';
import { HttpResponse } from '../../../../src/http/index.js';
import { HttpAdapter } from '../../../../src/http/http-adapter.js';
import { startHttp } from '../../../support/http/http-harness.js';
import type { HttpHarness } from '../../../support/http/http-harness.js';

let http: HttpHarness;
let begun = 0;

beforeAll(async () => {
  http = await startHttp(
    {},
    {
      prepare: (app) => {
        const adapter = app.getHttpAdapter();
        assert(adapter instanceof HttpAdapter, 'the harness has the adapter of the program');
        adapter.getInstance().get('/endless', (_request, reply) => {
          const body = (): void => {
            begun += 1;
          };
          adapter.sender.send(reply, new HttpResponse(200, ['content-type', 'text/event-stream'], body));
        });
      },
    },
  );
});

afterAll(() => http.close());

test('a HEAD of an answer without an end is over with its headers', async () => {
  const answer = await http.app.inject({ method: 'HEAD', url: '/endless' });
  expect(answer.headers['content-type']).toBe('text/event-stream');
  expect(begun).toBe(0);
});
