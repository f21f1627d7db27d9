import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { chart, describeWithHelm, render } from './helm.js';
import type { Values } from './helm.js';
import { one } from './manifests.js';
import type { StatefulSet } from './manifests.js';

const nodesOf = (values: Values): StatefulSet => one(render({ variant: 'postgres', ...values }), 'StatefulSet');

/** The preferred schema of the pod with the longest name. */
function schemaOf(values: Values): string | undefined {
  const { metadata, spec } = nodesOf(values);
  const variable = spec.template.spec.containers[0].env.find(({ name }) => name === 'RAFTDB_POSTGRES_SCHEMA_PREFERRED');
  return variable?.value?.replace('$(POD_NAME)', `${metadata.name}-999`);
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

  it('is not given to an image of unknown version that already runs without it', () => {
    const set = { 'image.tag': 'nightly' };
    const earlier = JSON.stringify(nodesOf({ set })).replace('RAFTDB_POSTGRES_SCHEMA_PREFERRED', 'OTHER');
    const besideEarlier = beside(JSON.parse(earlier) as StatefulSet);

    expect(schemaOf({ set, folder: besideEarlier })).toBeUndefined();
    expect(schemaOf({ set: { 'image.tag': 'next' }, folder: besideEarlier })).toBe('raftdb_data_raftdb-999');
    expect(schemaOf({ set, folder: beside(nodesOf({ set })) })).toBe('raftdb_data_raftdb-999');
  });
});
