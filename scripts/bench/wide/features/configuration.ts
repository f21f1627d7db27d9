import type { SchemaDeletion, SchemaReport } from '../../../../src/shared/protocol/schemas.js';
import type { Api } from '../api.js';
import type { Build } from '../build.js';
import type { Feature } from '../feature.js';
import { named } from '../inputs.js';
import type { Folder, Inputs } from '../inputs.js';
import { after, gives, leaves, writes } from '../job.js';
import type { Job } from '../job.js';
import { tallyList } from '../requests.js';
import { paces } from '../turns.js';
import { startAndRest } from '../ways.js';

const documentSchema = {
  type: 'object',
  additionalProperties: {
    type: 'object',
    required: ['port'],
    properties: { port: { type: 'integer' }, host: { type: 'string' } },
  },
};

/** Configuration documents and schemas. */
export function configuration(inputs: Inputs): Feature[] {
  const sizes = Object.entries({ '100 B': 100, '100 kB': 100_000 });
  return [
    ...sizes.map(([size, bytes]) => apply(size, inputs.key('config'), inputs.document(bytes))),
    ...sizes.map(([size, bytes]) => validatedPut(size, inputs.key('validated'), inputs.document(bytes))),
    ...[100, 10_000].map((size) => dryRun(size, inputs.folder('checked', size))),
    deletionDryRun(inputs.key('schema')),
  ];
}

function apply(size: string, key: string, document: object): Feature {
  const storing = (build: Build, args: string[]): Job => {
    build.ctl.writeJson('config.json', { ...document, version: 2 });
    const version = async (): Promise<unknown> => ((await build.get(key)) as { version: unknown }).version;
    return after(
      () => build.put(key, { ...document, version: 1 }),
      leaves(2, version, () => build.ctl.run(args)),
    );
  };
  return {
    name: `config apply ${size}`,
    pace: paces.command,
    ways: {
      raftctl: (build) => storing(build, ['config', 'apply', key, 'config.json']),
      'raftctl put': (build) => storing(build, ['put', key, '--json', '--file', 'config.json']),
    },
    against: { raftctl: 'raftctl put' },
  };
}

function validatedPut(size: string, key: string, document: object): Feature {
  return {
    name: `put ${size} under a schema`,
    pace: paces.call,
    setUp: (build) => attach(build, `${key}/`),
    ways: {
      REST: (build) => writes(() => build.put(`${key}/key`, document)),
      'REST, no schema': (build) => writes(() => build.put(key, document)),
    },
    against: { REST: 'REST, no schema' },
  };
}

function dryRun(size: number, folder: Folder): Feature {
  const { prefix, entries, last } = folder;
  const schema = { type: 'string', maxLength: 200 };
  const checks = (run: () => Promise<SchemaReport>): Job => gives(entries.length, async () => (await run()).checked);
  const request = (api: Api): Job => checks(() => api.json('PUT', `/schema?prefix=${prefix}&dry-run=true`, schema));
  const command = ['schema', 'set', '--prefix', prefix, '-', '--dry-run', '-o', 'json'];
  return {
    name: `schema dry run on ${named(size)} keys`,
    pace: paces.call,
    needs: [folder],
    ways: {
      REST: ({ rest }) => request(rest),
      ...startAndRest(request),
      client: ({ client }) => checks(() => client.putSchema({ prefix }, schema, { dryRun: true })),
      raftctl: ({ ctl }) =>
        checks(async () => JSON.parse(await ctl.run(command, JSON.stringify(schema))) as SchemaReport),
      'REST list': ({ rest }) => gives([entries.length, last[1]], () => tallyList(rest, prefix)),
    },
    against: { REST: 'REST list' },
  };
}

function deletionDryRun(name: string): Feature {
  const prefix = `${name}/`;
  const finds = (run: () => Promise<SchemaDeletion>): Job => gives(1, async () => (await run()).deleted);
  const request = (api: Api): Job => finds(() => api.json('DELETE', `/schema?prefix=${prefix}&dry-run=true`));
  const command = ['schema', 'del', '--prefix', prefix, '--dry-run', '-o', 'json'];
  return {
    name: 'schema del dry run',
    pace: paces.call,
    since: '0.9.0',
    setUp: (build) => attach(build, prefix),
    ways: {
      REST: ({ rest }) => request(rest),
      ...startAndRest(request),
      client: ({ client }) => finds(() => client.previewSchemaDeletion({ prefix })),
      raftctl: ({ ctl }) => finds(async () => JSON.parse(await ctl.run(command)) as SchemaDeletion),
      'REST count': (build) => gives(0, () => build.count(prefix)),
    },
    against: { REST: 'REST count' },
  };
}

async function attach({ client }: Build, prefix: string): Promise<() => unknown> {
  await client.putSchema({ prefix }, documentSchema);
  return () => client.deleteSchema({ prefix });
}
