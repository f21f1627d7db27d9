import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { readVariables } from '../../../src/config/reading/read-variables.js';
import { chart, describeWithHelm, render } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { one } from '../../support/helm/manifests.js';
import type { StatefulSet } from '../../support/helm/manifests.js';

const nodesOf = (values: Values): StatefulSet => one(render({ variant: 'postgres', ...values }), 'StatefulSet');

/** The preferred schema of the pod with the longest name. */
function schemaOf(values: Values): string | undefined {
  const { metadata, spec } = nodesOf(values);
  const { env } = spec.template.spec.containers[0];
  const given = readVariables(Object.fromEntries(env.map(({ name, value }) => [name, value])));
  return given.get('postgresSchemaPreferred')?.text.replace('$(POD_NAME)', `${metadata.name}-999`);
}

describeWithHelm('the schema of a new node', () => {
  let folder: string;

  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'raftdb-chart-postgres-'));
  });

  afterAll(() => {
    rmSync(folder, { recursive: true, force: true });
  });

  /** A copy of the chart in which `lookup` finds a StatefulSet. */
  function beside(deployed: StatefulSet): string {
    const copy = mkdtempSync(join(folder, 'chart-'));
    cpSync(chart, copy, { recursive: true });
    const file = join(copy, 'templates/_postgres.tpl');
    const found = `(fromJson ${JSON.stringify(JSON.stringify(deployed))})`;
    writeFileSync(
      file,
      readFileSync(file, 'utf8').replace(/\(lookup .*\)/, () => found),
    );
    return copy;
  }

  it('is named after the namespace and the pod', () => {
    expect(schemaOf({ namespace: 'staging' })).toBe('raftdb_staging_raftdb-999');
  });

  it('differs between long namespaces, and fits into a name of Postgres', () => {
    const set = { fullnameOverride: 'r'.repeat(53) };
    const [first = '', second] = ['a', 'b'].map((end) => schemaOf({ namespace: `${'n'.repeat(62)}${end}`, set }));

    expect(first).not.toBe(second);
    expect(first).toMatch(/^raftdb_.{1,56}$/);
  });

  it('is not given to an image that does not know the variable', () => {
    expect(schemaOf({ set: { 'image.tag': '0.3.0' } })).toBeUndefined();
  });

  it.each<Record<string, string>>([{ 'image.tag': 'nightly' }, { 'image.digest': `sha256:${'a'.repeat(64)}` }])(
    'reaches the image %j in a variable that 0.3.0 ignores',
    (set) => {
      // From 0.3.0, which refuses other unknown variables.
      const ignored = /^RAFTDB_(?:\w+_)?(?:SERVICE_HOST|SERVICE_PORT(?:_\w+)?|PORT_\d+_(?:TCP|UDP|SCTP)(?:_\w+)?)$/;
      const names = nodesOf({ set }).spec.template.spec.containers[0].env.map(({ name }) => name);

      expect(names.filter((name) => name.includes('SCHEMA'))).toEqual([expect.stringMatching(ignored)]);
      expect(schemaOf({ set })).toBe('raftdb_data_raftdb-999');
    },
  );

  it('must be named before a downgrade to an image that would look elsewhere', () => {
    const set = { 'image.tag': '0.3.0' };
    const named = { ...set, 'extraEnv[0].name': 'RAFTDB_POSTGRES_SCHEMA', 'extraEnv[0].value': 'own_$(POD_NAME)' };
    const besideNewer = beside(nodesOf({}));

    expect(() => nodesOf({ set, folder: besideNewer })).toThrow('raftdb_data_$(POD_NAME)');
    expect(() => nodesOf({ set: named, folder: besideNewer })).not.toThrow();
    expect(() => nodesOf({ folder: besideNewer })).not.toThrow();
    expect(() => nodesOf({ set, folder: beside(nodesOf({ set })) })).not.toThrow();
  });
});
