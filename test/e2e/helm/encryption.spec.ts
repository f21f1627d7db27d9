import { expect, it } from '@jest/globals';
import { describeWithHelm, refusal, render } from '../../support/helm/helm.js';
import { one, pathsOf } from '../../support/helm/manifests.js';

const set = { 'encryption.existingSecret': 'keys-1' };

describeWithHelm('encryption at rest', () => {
  it('mounts the entry `keys` of the secret where the flag says, and only in the nodes', () => {
    const objects = render({
      set: { ...set, secure: true, 'backup.enabled': true, 'backup.recipients[0]': `age1${'q'.repeat(58)}` },
    });
    const { containers, volumes } = one(objects, 'StatefulSet').spec.template.spec;

    expect(containers[0].args).toContain('--encryption-key-file=/etc/raftdb-keys/keys');
    expect(containers[0].volumeMounts).toContainEqual({
      name: 'encryption-keys',
      mountPath: '/etc/raftdb-keys',
      readOnly: true,
    });
    expect(volumes).toContainEqual({
      name: 'encryption-keys',
      secret: { secretName: 'keys-1', defaultMode: 288, items: [{ key: 'keys', path: 'keys' }] },
    });
    expect(objects.filter((each) => JSON.stringify(each).includes('keys-1'))).toHaveLength(1);
  });

  it('is off unless a secret is named, and the Ingress offers no erase', () => {
    const objects = render({
      set: { secure: true, 'ingress.enabled': true, 'ingress.hosts[0].host': 'kv.example.com' },
    });

    expect(JSON.stringify(objects)).not.toContain('encryption-key');
    expect(pathsOf(objects).join()).toMatch(/^(?!.*erase).*\/increment/);
  });

  it('refuses plain backups, and a key in place of the name without showing it', () => {
    expect(refusal({ ...set, 'backup.enabled': true })).toContain('add a public key to backup.recipients');
    expect(refusal({ 'encryption.existingSecret': 'ab'.repeat(32) })).toMatch(/^(?![^]*abab)[^]*not the key itself/);
  });
});
