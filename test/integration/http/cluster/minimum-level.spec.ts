import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { Configuration } from '../../../../src/raft/index.js';
import { Gateway } from '../../../../src/services/gateway/gateway.js';
import { levelMin } from '../../../../src/shared/rules/minimum-level.js';
import { HistoryMetadataTask } from '../../../../src/services/kv/history-metadata-task.js';
import { QuotaService } from '../../../../src/services/quota/quota.service.js';
import { TokenMonitor } from '../../../../src/services/token/token-monitor.js';
import { operations, requestOf } from '../../../support/http/api-operations.js';
import { bearer, TokenNode } from '../../../support/http/token-node.js';

const remedy = expect.stringContaining('run `raftctl level raise`');

let node: TokenNode;

/** A follower of a leader that stays at level 7, as one of the last release does for an hour after a restore. */
beforeEach(async () => {
  node = await TokenNode.start({ requestTimeoutMs: 20, rootTokenReset: true }, 7);
  const { raft } = node.http;
  raft.configuration = new Configuration([raft.self, { ...raft.self, id: 'down', instanceId: 'down' }]);
});

afterEach(() => node.http.close());

function spyOnProposals() {
  return [jest.spyOn(node.http.raft, 'propose'), jest.spyOn(node.http.raft, 'proposeOwn')];
}

test.each<Record<string, string>>([{}, { 'raftdb-expiry': '0' }])(
  'no request with the headers %j gets a command into the log',
  async (headers) => {
    const proposals = spyOnProposals();
    for (const [method, path] of operations(node.http).filter(([, each]) => each !== '/cluster/level')) {
      const { url, body } = requestOf(method, path);
      await node.send(method, url, { ...bearer(node.root), ...headers }, body);
    }
    expect(proposals.flatMap(({ mock }) => mock.calls)).toEqual([]);
  },
);

test('neither does a task of the node', async () => {
  const proposals = spyOnProposals();
  const { app } = node.http;
  await Promise.all([app.get(TokenMonitor).run(), app.get(QuotaService).run(), app.get(HistoryMetadataTask).run()]);
  const own = { command: { kind: 'lease', step: 'expire' } } as const;
  await expect(app.get(Gateway).proposeOwn(own, { timeoutMs: 1 }, { expired: () => null })).rejects.toThrow('level 7');
  expect(proposals.flatMap(({ mock }) => mock.calls)).toEqual([]);
});

test('the node is unready, sends writers elsewhere, and names the remedy, for which it awaits no other member', async () => {
  const ask = async (method: string, url: string, body?: unknown) =>
    (await node.send(method, url, bearer(node.root), body)).json<{ checks: { name: string }[] }>();
  const levelCheck = async () => (await ask('GET', '/readyz?verbose')).checks.find(({ name }) => name === 'level');
  expect(await levelCheck()).toEqual({ name: 'level', ok: false, detail: remedy });
  expect(await ask('PUT', '/key/a', 1)).toMatchObject({ status: 503, code: 'STARTING', detail: remedy });

  expect(await ask('POST', '/cluster/level')).toEqual({ level: levelMin });
  expect(await levelCheck()).toBeUndefined();
  expect(await ask('PUT', '/key/a', 1)).toMatchObject({ revision: 1 });
});
