import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { describeWithHelm, refusal, render, renderNotes } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { all, one, selects } from '../../support/helm/manifests.js';

const [first, second] = [`age1${'q'.repeat(58)}`, `age1${'p'.repeat(58)}`];
const privateKey = `AGE-SECRET-KEY-1${'Z'.repeat(58)}`;
const plain = { 'backup.enabled': true };
const encrypted = { ...plain, 'backup.recipients': `{${first},${second}}`, 'backup.identitySecret': 'key' };
const backUp = ['backup', '/backups/', '--keep', '7'];
const restoreAll = ['restore', '/backups/latest', '--yes', '--idempotency-key', 'uid'];
const identity = ['--identity-file', '/etc/raftdb-identity/identity'];

const bin = mkdtempSync(join(tmpdir(), 'raftdb-backup-job-'));
writeFileSync(join(bin, 'raftctl'), `#!/bin/sh\nprintf '%s\\n' "$@"\n`, { mode: 0o755 });

afterAll(() => {
  rmSync(bin, { recursive: true });
});

/** Runs the job's script, and returns the arguments that raftctl gets. */
function runJob(set: NonNullable<Values['set']>, variables: Readonly<Record<string, string>> = {}): string[] {
  const [container] = one(render({ set }), 'CronJob').spec.jobTemplate.spec.template.spec.containers;
  const rendered = Object.fromEntries(container.env.map(({ name, value }) => [name, value]));
  const env = { ...rendered, JOB_UID: 'uid', PATH: bin, ...variables };
  const output = execFileSync('/bin/sh', ['-ec', ...container.args], { env, encoding: 'utf8', stdio: 'pipe' });
  return output.trimEnd().split('\n');
}

describeWithHelm('the backup job', () => {
  it('passes no optional flag by default, also if the optional values are null', () => {
    const missing = { 'backup.recipients': 'null', 'backup.identitySecret': 'null', restoring: 'null' };
    for (const set of [plain, { ...plain, ...missing }]) {
      expect(runJob(set)).toEqual(backUp);
      expect(runJob(set, { RESTORE: 'latest' })).toEqual(restoreAll);
    }
  });

  it('encrypts for every recipient, and starts without the private key', () => {
    expect(runJob(encrypted)).toEqual([...backUp, `--recipient=${first}`, `--recipient=${second}`]);
    const { volumes } = one(render({ set: encrypted }), 'CronJob').spec.jobTemplate.spec.template.spec;
    expect(volumes).toContainEqual({ name: 'identity', secret: { secretName: 'key', optional: true } });
  });

  it('encrypts for every key of a recipients file, and refuses one without keys', () => {
    const file = join(bin, 'backup.pub');
    writeFileSync(file, `\ufeff# ours, "new"\r\n${first}\r\n\r\n # in the safe\n ${second.toUpperCase()}\n`);
    const fromFile = render({
      set: { ...plain, 'backup.identitySecret': 'key' },
      flags: ['--set-file', `backup.recipients[0]=${file}`],
    });
    expect(one(fromFile, 'CronJob')).toEqual(one(render({ set: encrypted }), 'CronJob'));
    expect(refusal({ ...plain, 'backup.recipients[0]': '# nobody' })).toContain('is not an age public key');
  });

  it('restores with the private key and further flags', () => {
    const flags = ['--tokens', '--bump-revision', '5'];
    const variables = { RESTORE: 'latest', RESTORE_FLAGS: flags.join(' ') };
    expect(runJob(encrypted, variables)).toEqual([...restoreAll, ...identity, ...flags]);
  });

  it('previews a folder of any name, from the newest backup or a named one', () => {
    const variables = { RESTORE_PREFIX: 'a b/$(id) "*/', RESTORE_FLAGS: '--dry-run' };
    const flags = ['--prefix', variables.RESTORE_PREFIX, ...identity, '--dry-run'];
    expect(runJob(encrypted, variables)).toEqual(['restore', '/backups/latest', ...flags]);
    expect(runJob(encrypted, { ...variables, RESTORE: 'a.backup' })).toEqual([
      'restore',
      '/backups/a.backup',
      ...flags,
    ]);
  });

  it('does nothing if the folder or the backup is left out by mistake', () => {
    expect(() => runJob(plain, { RESTORE: 'latest', RESTORE_PREFIX: '' })).toThrow('RESTORE_PREFIX: must name');
    expect(() => runJob(plain, { RESTORE_FLAGS: '--tokens' })).toThrow('RESTORE: must name');
  });

  it.each([
    ['backup.recipients[0]', privateKey, 'backup.recipients[0] is a private key'],
    ['backup.recipients[0]', `${first}\n${privateKey.toLowerCase()}`, 'is a private key'],
    ['backup.recipients[0]', privateKey.slice(1), 'is not an age public key'],
    ['backup.recipients', privateKey, 'array'],
    ['backup.identitySecret', privateKey, 'must be the name of a secret'],
  ])('refuses a private key in %s without printing it (%#)', (path, value, reason) => {
    const message = refusal({ ...plain, [path]: value });
    expect(message).toContain(reason);
    expect(message).not.toMatch(/zzzz/i);
  });
});

describeWithHelm('while a release is restoring', () => {
  const restoring = { set: { ...encrypted, secure: true, restoring: true } };

  it('only the peers service leads to the nodes, no backup is scheduled, and the notes say so', () => {
    const objects = render(restoring);
    const { labels } = one(objects, 'StatefulSet').spec.template.metadata;
    const open = all(objects, 'Service').filter(({ spec }) => selects(spec.selector, labels));
    expect(open.map(({ metadata }) => metadata.name)).toEqual(['raftdb-peers']);
    expect(one(objects, 'CronJob').spec).toMatchObject({ suspend: true });
    expect(renderNotes(restoring)).toContain('upgrade again without the value restoring');
  });

  it('the jobs connect to the pods', () => {
    const objects = render({ set: { ...restoring.set, 'service.port': 443 } });
    const value = [0, 1, 2].map((pod) => `https://raftdb-${pod}.raftdb-peers.data.svc.cluster.local:8091`).join(',');
    for (const { spec } of [one(objects, 'Job', 'raftdb-access'), one(objects, 'CronJob').spec.jobTemplate]) {
      expect(spec.template.spec.containers[0].env).toContainEqual({ name: 'RAFTDB_ENDPOINTS', value });
    }
  });

  it('opening it restarts no pod', () => {
    const opened = render({ set: { ...restoring.set, restoring: false } });
    expect(one(opened, 'StatefulSet')).toEqual(one(render(restoring), 'StatefulSet'));
  });
});
