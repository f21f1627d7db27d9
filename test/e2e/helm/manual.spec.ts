import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { parse } from 'yaml';
import { at } from '../../../src/lib/assert.js';
import { blocksOf, commandsOf } from '../../support/documented-commands.js';
import { describeWithHelm, render } from '../../support/helm/helm.js';
import { one, pathsOf } from '../../support/helm/manifests.js';
import { manual } from '../../tools/kubernetes/manual.js';

const env = { PATH: process.env.PATH, REPOSITORY: 'example.com/raftdb', TAG: 'next', TICKET: 'raftdb-0:2:9:ab' };

/** The values that a command of helm gives by `--set`, as a shell reads it. */
function valuesOf(command: string): Record<string, string> {
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${command}`], { encoding: 'utf8', env }).split('\n');
  const given = words.filter((_, index) => words[index - 1]?.startsWith('--set') === true);
  return Object.fromEntries(given.map((word) => [word.replace(/=.*/, ''), word.replace(/^[^=]*=/, '')]));
}

/** The flags that stand for a file of values. */
function flagsOf(file: string): string[] {
  const values = Object.entries(parse(file) as object);
  return values.flatMap(([name, value]) => ['--set-json', `${name}=${JSON.stringify(value)}`]);
}

/** `npm run test:kubernetes` runs them, except for those that need an Ingress controller or Prometheus. */
describeWithHelm("the manual's commands for Kubernetes", () => {
  const installed = at(manual('kubernetes#Install'), 0).split('\n').slice(1, -1).join('\n');

  it('have values that the chart accepts, and every upgrade keeps the earlier ones', () => {
    const commands =
      readdirSync('docs/operations')
        .flatMap((page) => commandsOf(`docs/operations/${page}`))
        .join('\n')
        .replaceAll('=backup.pub', `=age1${'q'.repeat(58)}`)
        .replace(/\\\n/g, '')
        .match(/^helm (install|upgrade) .*/gm) ?? [];
    expect(commands.length).toBeGreaterThan(15);
    for (const command of commands) {
      expect(command).toMatch(/^helm install .* --values | --reset-then-reuse-values /);
      expect(() => render({ flags: flagsOf(installed), set: valuesOf(command) })).not.toThrow();
    }
  });

  it('install a secured cluster, whose access can be changed as shown', () => {
    for (const file of [installed, ...blocksOf('docs/operations/kubernetes.md', { language: 'yaml' })]) {
      expect(one(render({ flags: flagsOf(file) }), 'Job', 'raftdb-access')).toBeDefined();
    }
  });

  it('expose only keys without tokens, and add monitoring', () => {
    const commands = [...manual('kubernetes-platforms#External access'), ...manual('observability#On Kubernetes')];
    const objects = render({ set: valuesOf(commands.join(' ')) });
    expect(pathsOf(objects)).toEqual(['kv.example.com /key']);
    expect(objects.map(({ kind }) => kind)).toEqual(expect.arrayContaining(['ServiceMonitor', 'PrometheusRule']));
    expect(one(objects, 'ConfigMap', 'raftdb-dashboard')).toBeDefined();
  });
});
