import { IncomingMessage, ServerResponse } from 'node:http';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { BATCH_REQUESTS_MAX, inBatches } from '../../../../src/http/server/batching.js';

function server(): { started: unknown[]; receive: (url: string) => { destroyed: boolean } } {
  const started: unknown[] = [];
  const handle = inBatches(({ url }) => started.push(url));
  const receive = (url: string): { destroyed: boolean } => {
    const request = new IncomingMessage(null as never);
    request.url = url;
    const response = new ServerResponse(request);
    handle(request, response);
    return response;
  };
  return { started, receive };
}

describe('inBatches', () => {
  it('starts the first request of each turn at once, and the others in order at its end', async () => {
    const { started, receive } = server();
    ['a', 'b', 'c'].forEach(receive);
    expect(started).toEqual(['a']);
    await nextTurn();
    receive('d');
    expect(started).toEqual(['a', 'b', 'c', 'd']);
  });

  it('starts a full batch at once, and each request only once', async () => {
    const { started, receive } = server();
    const urls = Array.from({ length: BATCH_REQUESTS_MAX + 2 }, (_, number) => `/${number}`);
    urls.forEach(receive);
    expect(started).toEqual(urls.slice(0, -1));
    await nextTurn();
    expect(started).toEqual(urls);
  });

  it('drops a request whose connection has closed meanwhile', async () => {
    const { started, receive } = server();
    receive('a');
    receive('b').destroyed = true;
    receive('c');
    await nextTurn();
    expect(started).toEqual(['a', 'c']);
  });
});
