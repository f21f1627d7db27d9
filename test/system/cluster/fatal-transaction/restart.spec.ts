import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { freePorts } from '../../../support/ports.js';
import { at } from '../../../../src/shared/lib/assert.js';
import { NodeProcess } from '../../../support/cluster/node-process.js';
import { temporaryFolder } from '../../../support/temporary-folder.js';

// The files beside this one are the data of a level 4 node that overflowed its stack while it applied its last entry: a
// transaction that writes 123244 to `size`, deletes prefixes, and has 17 inner transactions with an `else`.
test('a node applies the transaction that crashed the previous release, and accepts writes', async () => {
  const folder = temporaryFolder();
  const addresses = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const node = new NodeProcess({ id: 'n0', http: at(addresses, 0), raft: at(addresses, 1), folder });
  try {
    await mkdir(node.dataDir);
    for (const name of ['log.db', 'snapshot.db']) {
      await writeFile(join(node.dataDir, name), gunzipSync(await readFile(new URL(`${name}.gz`, import.meta.url))));
    }
    node.start();
    await node.ready();
    expect((await node.json('/key?level=consistent&timeout=60s')).body).toMatchObject({
      items: [
        { key: 'kept', value: 'yes' },
        { key: 'size', value: 123_244 },
      ],
    });
    expect(await node.json('/key/later?timeout=60s', { method: 'PUT', body: '1' })).toMatchObject({ status: 200 });
  } finally {
    await node.stop('SIGKILL');
  }
});
