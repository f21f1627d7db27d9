import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { chart, describeWithHelm, refusal, render, renderNotes } from '../../support/helm/helm.js';
import type { Values } from '../../support/helm/helm.js';
import { one } from '../../support/helm/manifests.js';
import { temporaryFolder } from '../../support/temporary-folder.js';

type Set = NonNullable<Values['set']>;

const open = { secure: false };
const tlsOnly = { ...open, 'tls.existingSecret': 'tls' };
const tokensOnly = { ...open, 'tokens.existingSecret': 'tokens', 'tls.mode': 'accept' };
const everyone = '--accept-networks=0.0.0.0/0,::/0';

const argsOf = (values: Values, kind: 'StatefulSet' | 'Job', name?: string): readonly string[] =>
  one(render(values), kind, name).spec.template.spec.containers[0].args;
const planOf = (values: Values): unknown =>
  JSON.parse(String(argsOf(values, 'Job', 'raftdb-guard').at(-1)).slice('--plan='.length));

/** A chart whose `lookup` finds the nodes of a release with these values. */
function beside(set: Set): string {
  const folder = join(temporaryFolder(), 'chart');
  cpSync(chart, folder, { recursive: true });
  const file = join(folder, 'templates/_openness.tpl');
  const found = `(fromJson ${JSON.stringify(JSON.stringify(one(render({ set }), 'StatefulSet')))})`;
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace(/\(lookup .*\)/, () => found),
  );
  return folder;
}

describeWithHelm('who gets in', () => {
  it.each<[string, Set, string[]]>([
    ['the default', {}, []],
    ['an open release', open, [everyone]],
    [
      'a migration',
      { secure: true, 'tls.mode': 'accept' },
      ['--tls-mode=accept', '--peer-tls-mode=accept', everyone, '--token-mode=accept'],
    ],
    ['tokens without TLS', tokensOnly, [everyone, '--peer-tls-mode=accept', '--token-mode=accept']],
    [
      'networks of its own',
      { ...open, 'settings.accept-networks': '192.0.2.0/24' },
      ['--accept-networks=192.0.2.0/24'],
    ],
  ])('%s accepts only what it needs', (_what, set, flags) => {
    expect(argsOf({ set }, 'StatefulSet').filter((arg) => arg.includes('accept'))).toEqual(flags);
  });

  it('the default has the nodes of secure: true', () => {
    expect(one(render(), 'StatefulSet')).toEqual(one(render({ set: { secure: true } }), 'StatefulSet'));
  });

  it('tokens without TLS are refused, with the value that accepts them', () => {
    expect(refusal({ ...open, 'tokens.existingSecret': 'tokens' })).toContain('set tls.mode: accept');
  });

  it.each([open, tlsOnly, tokensOnly, { ...tlsOnly, 'tokens.existingSecret': 'tokens' }])(
    'the upgrade of %j needs a choice',
    (set) => {
      const folder = beside(set);
      const { secure: _named, ...others } = set;
      expect(refusal(others, folder)).toMatch(/set secure: false.*set secure: true and tls.mode: accept/);
      expect(() => render({ folder, set })).not.toThrow();
      expect(() => render({ folder, set: { ...set, secure: true, 'tls.mode': 'accept' } })).not.toThrow();
    },
  );

  it('the guard checks that unless the values or a lookup have settled it', () => {
    expect(planOf({})).toMatchObject({ assumesSecure: true, target: { secure: true } });
    expect(planOf({ set: open })).toMatchObject({ assumesSecure: false, target: { secure: false } });
    expect(planOf({ set: { secure: true } })).toMatchObject({ assumesSecure: false });
    expect(planOf({ folder: beside({ secure: true }) })).toMatchObject({ assumesSecure: false });
  });

  it('the first tokens of a running release are optional until the values say otherwise', () => {
    const folder = beside(tlsOnly);
    const secured = { ...tlsOnly, secure: true };
    expect(refusal(secured, folder)).toContain('settings.token-mode: accept');
    expect(
      argsOf({ folder, set: { ...secured, 'settings.token-mode': 'accept' } }, 'Job', 'raftdb-access'),
    ).not.toContain('--require');
    expect(argsOf({ set: secured }, 'Job', 'raftdb-access')).toContain('--require');
  });

  it('three commands of the notes lead to the first curl', () => {
    const commands = /leave this running:([^]*?)^ {2}curl/m.exec(renderNotes())?.[1]?.match(/^ {2}\S.*/gm);
    expect(commands).toEqual(
      [/port-forward/, /> ca\.crt$/, /token create.*echo "\$TOKEN"$/].map((form) => expect.stringMatching(form)),
    );
  });
});
