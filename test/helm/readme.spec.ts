import { readFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { valuesOf } from '../operations/page.js';
import { chart, describeWithHelm, render, renderNotes } from './helm.js';
import { one, pathsOf } from './manifests.js';
import type { Manifest } from './manifests.js';

const lines = readFileSync(`${chart}/README.md`, 'utf8').split('\n');
const installs = lines.filter((line) => /^helm (install|upgrade) /.test(line));

/** The line that makes a secret. */
function making(secret: string): string {
  return lines.find((line) => line.includes(` create secret generic ${secret} `)) ?? '';
}

/** What the line of helm gives in which this stands. */
function rendered(part: string): Manifest[] {
  const found = installs.filter((line) => line.includes(part));
  expect(found).toHaveLength(1);
  return render({ set: valuesOf(found[0] ?? '') });
}

describeWithHelm('the commands of helm/README.md', () => {
  it('install the image that was built and pushed', () => {
    const [container] = one(rendered('--create-namespace'), 'StatefulSet').spec.template.spec.containers;
    expect(lines).toContain(`docker build --build-arg VERSION=0.3.0 --tag ${container.image} .`);
    expect(lines).toContain(`docker push ${container.image}`);
  });

  it('let out the keys alone', () => {
    expect(pathsOf(rendered('ingress.enabled=true'))).toEqual(['kv.example.com /key']);
  });

  it('move a release to TLS, first with both', () => {
    const [node] = one(rendered('tls.mode=accept'), 'StatefulSet').spec.template.spec.containers;
    expect(node.args).toEqual(expect.arrayContaining(['--tls-mode=accept', '--peer-tls-mode=accept']));
    const last = installs.find((line) => line.includes('tls.mode=require'));
    expect(renderNotes({ set: valuesOf(installs.find((line) => line.includes('accept')) ?? '') })).toContain(last);
  });

  it('take the root token from the secret that was made, and require tokens as the notes say', () => {
    const { volumes = [] } = one(rendered('tokens.existingSecret='), 'StatefulSet').spec.template.spec;
    const [secret] = volumes.flatMap((volume) => volume.secret ?? []);
    expect(making(secret?.secretName ?? '')).toMatch(new RegExp(` --from-file=${secret?.items?.[0]?.key ?? '?'}$`));
    const notes = renderNotes({ set: { 'tokens.existingSecret': 'raftdb-tokens' } }).replaceAll('http://', '');
    const asking = lines.filter((line) => line.startsWith('curl -H "$ROOT" '));
    expect(asking.filter((line) => !notes.includes(`  ${line}\n`))).toEqual([]);
    expect(asking).toHaveLength(2);
  });

  it('leave user and groups to OpenShift', () => {
    const { securityContext } = one(rendered('runAsUser=null'), 'StatefulSet').spec.template.spec;
    expect(Object.keys(securityContext).sort()).toEqual(['runAsNonRoot', 'seccompProfile']);
  });

  it('name the secret that was made for Postgres, and the setting for servers without fsync', () => {
    const { env } = one(rendered('storage.kind=postgres'), 'StatefulSet').spec.template.spec.containers[0];
    const secrets = env.flatMap(({ valueFrom }) => valueFrom?.secretKeyRef ?? []);
    expect(secrets.map(({ key }) => key)).toEqual(['url', 'password']);
    for (const { name, key } of secrets) {
      expect(making(name)).toContain(` --from-literal=${key}=`);
    }
    const [, path = '', value = ''] = /`--set (settings\.postgres-[a-z-]+)=([a-z]+)`/.exec(lines.join('\n')) ?? [];
    const { args } = one(render({ set: { [path]: value } }), 'StatefulSet').spec.template.spec.containers[0];
    expect(args).toContain('--postgres-weak-durability=accept');
  });
});
