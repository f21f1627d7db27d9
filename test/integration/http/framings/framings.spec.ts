import { gzipSync } from 'node:zlib';
import { beforeAll, describe, expect, jest, test } from '@jest/globals';
import { makeDocument } from '../../../../src/http/openapi/openapi.js';
import { operations } from '../../../support/http/api-operations.js';
import { startHttp } from '../../../support/http/http-harness.js';
import { examplesOf } from './examples.js';
import type { Example } from './examples.js';
import { expectingContinue, framings, plain, splitsOf, withCodings } from './framings.js';
import type { Framing } from './framings.js';
import { entrances, Testbed } from './testbed.js';
import type { Entrance, Outcome } from './testbed.js';

/* A request means the same however its bytes travel. Each framing sends every operation to a new node. */

/** What HTTP libraries send for a request without contents. */
const emptyBodies = [' \r\n', '{ }\n', 'null', '""'];

/** The operations of the OpenAPI document. */
let documented: readonly { readonly method: string; readonly path: string; readonly isBodyRequired: boolean }[];

beforeAll(async () => {
  const http = await startHttp();
  const { paths } = makeDocument(http.app);
  documented = operations(http).map(([method, path]) => {
    const body = paths[path]?.[method.toLowerCase() as 'post']?.requestBody;
    return { method, path, isBodyRequired: body !== undefined && 'required' in body && body.required === true };
  });
  await http.close();
});

interface Result extends Outcome {
  readonly name: string;
  readonly example: Pick<Example, 'status'>;
}

/** @param emptyBody - Sent in place of no body to the operations that require none. */
function sendAll(entrance: Entrance, framing: Framing, emptyBody?: Buffer): Promise<Result[]> {
  return Testbed.use(entrance, async (testbed) => {
    const results: Result[] = [];
    for (const { method, path, isBodyRequired } of documented) {
      for (const [index, prepare] of examplesOf(method, path).entries()) {
        const { status, body = isBodyRequired ? undefined : emptyBody, ...example } = await prepare(testbed.node);
        const outcome = await testbed.send(framing, testbed.messageOf(method, { ...example, body }));
        results.push({ name: `${method} ${path} #${index}`, example: { status }, ...outcome });
      }
    }
    return results;
  });
}

describe.each(entrances)('at %s', (entrance) => {
  let expected: readonly Result[];

  beforeAll(async () => {
    expected = await sendAll(entrance, plain);
  });

  test('with a length, each example has its status and the time that it needs', () => {
    const served = expected.filter(({ code }) => entrance === 'a node' || !/FORBIDDEN|METHOD_NOT/.test(code ?? ''));
    const wrong = served.filter(
      ({ status, example, isOutOfTime }) =>
        isOutOfTime || (example.status === undefined ? status >= 300 : status !== example.status),
    );
    expect(wrong).toEqual([]);
    expect(served.length).toBeGreaterThan(30);
  });

  test.each(Object.entries(framings))('every operation has the same outcome with %s', async (_name, framing) => {
    expect(await sendAll(entrance, framing)).toEqual(expected);
  });

  test.each(emptyBodies)('every operation that requires no body takes %j for none', async (body) => {
    expect(await sendAll(entrance, plain, Buffer.from(body))).toEqual(expected);
  });

  test('a write has the same outcome wherever it is split in two', () =>
    Testbed.use(entrance, async (testbed) => {
      const message = testbed.messageOf('PUT', { url: '/key/a', body: 'é' });
      // The proxy's first write also asks for the log time.
      await testbed.send(plain, message);
      const whole = await testbed.send(plain, message);
      for (const [index, framing] of splitsOf(message).entries()) {
        expect([index, await testbed.send(framing, message)]).toEqual([index, whole]);
      }
    }));

  test.each([
    [['Transfer-Encoding: gzip, chunked']],
    [['transfer-encoding:GZIP,Chunked']],
    [['Transfer-Encoding: x-gzip;q=1 ,\tchunked']],
    [['Transfer-Encoding: identity, chunked']],
    [['Transfer-Encoding: gzip', 'Transfer-Encoding: chunked']],
    [['Transfer-Encoding: chunked', 'Transfer-Encoding: gzip']],
    [['Transfer-Encoding: chunked, chunked']],
    [['Transfer-Encoding: gzip']],
    [['Transfer-Encoding: gzip chunked']],
    [['Transfer-Encoding: gzip;chunked']],
    [['Transfer-Encoding: identity']],
  ])('a write with %j is refused and changes nothing', (lines) =>
    Testbed.use(entrance, async (testbed) => {
      const message = testbed.messageOf('PUT', { url: '/key/a?raw=true', body: gzipSync('text') });
      const { code, effects } = await testbed.send(withCodings(...lines), message);
      // Node's parser itself rejects a request whose end it cannot find.
      expect({ code, effects }).toEqual({
        code: expect.stringMatching(/^(UNSUPPORTED_MEDIA_TYPE|BAD_REQUEST)$/),
        effects: [],
      });
    }),
  );
});

test('a node responds to HEAD without waiting for a body that it has not asked for', () =>
  Testbed.use('a node', async (testbed) => {
    const message = testbed.messageOf('HEAD', { url: '/key/none', body: {} });
    // No timeout can end the wait.
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask', 'performance', 'Date'] });
    try {
      expect(await testbed.send(expectingContinue, message)).toMatchObject({ status: 404 });
    } finally {
      jest.useRealTimers();
    }
  }));
