import { expect, it } from '@jest/globals';
import { readVariables } from '../../../src/platform/config/reading/read-variables.js';
import { describeWithHelm, render } from '../../support/helm/helm.js';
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
  it('is named after the namespace and the pod', () => {
    expect(schemaOf({ namespace: 'staging' })).toBe('raftdb_staging_raftdb-999');
  });

  it('differs between long namespaces, and fits into a name of Postgres', () => {
    const set = { fullnameOverride: 'r'.repeat(53) };
    const [first = '', second] = ['a', 'b'].map((end) => schemaOf({ namespace: `${'n'.repeat(62)}${end}`, set }));

    expect(first).not.toBe(second);
    expect(first).toMatch(/^raftdb_.{1,56}$/);
  });
});
