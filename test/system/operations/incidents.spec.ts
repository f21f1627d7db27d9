import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { at } from '../../../src/shared/lib/assert.js';
import { assertOutput, stepsOf } from '../../support/documented-commands.js';
import { describeIf, hasProgram } from '../../support/optional.js';
import { Machines, operation } from './machines.js';

const incident = (heading: string) => stepsOf('docs/guides/incidents.md', heading);

describeIf(hasProgram('age'))('the commands of docs/guides/incidents.md', () => {
  let cluster: Machines;
  const firstNumber = (table: string): number => Number(/\d+/.exec(table)?.[0]);

  beforeAll(async () => {
    cluster = new Machines();
    await cluster.install(`RAFTDB_STORE_BYTES_MAX=${2 ** 20}`);
  });

  afterAll(() => cluster.destroy());

  it('roll a bad value back', async () => {
    const setDiscount = (percent: number) =>
      cluster.run(`raftctl config set production/flags discount.percent ${percent} --json`);
    await setDiscount(10);
    const history = await cluster.run('raftctl history production/flags');
    await setDiscount(100);
    await cluster.follow(incident('A bad value'), { REVISION: firstNumber(history) });
    expect(await cluster.run('raftctl config get production/flags discount.percent')).toBe('10');
  });

  it('bring a deleted folder back from the history, and from a backup', async () => {
    const steps = incident('A deleted folder');
    await cluster.run('raftctl put shops/berlin 1', 'raftctl put shops/rome 2', 'sh backup.sh');
    const before = await cluster.run('raftctl export shops/');
    await cluster.run('raftctl del --prefix shops/', 'raftctl put later kept');
    const deleted = await cluster.follow(steps.slice(0, 1));
    await cluster.follow(steps.slice(1, 2), { BEFORE: firstNumber(deleted) - 1 });
    expect(await cluster.run('raftctl export shops/')).toBe(before);

    await cluster.run('raftctl del --prefix shops/');
    await cluster.follow(steps.slice(2));
    expect(await cluster.run('raftctl export shops/')).toBe(before);
    expect(await cluster.run('raftctl get later')).toBe('kept');
  });

  it('replace a leaked token', async () => {
    const writeWith = (file: string): Promise<string> => cluster.run(`raftctl --token-file ${file} put reports/a 1`);
    await cluster.follow(operation('machines', 'Connect an application'));
    const ID = await cluster.run('cp shop-token leaked', 'cut -d . -f 1 leaked');
    await writeWith('leaked');
    await cluster.follow(incident('A leaked token'), { ID });
    await expect(writeWith('leaked')).rejects.toThrow('ends with 4');
    await writeWith('shop-token');
  });

  it('free a stuck lock', async () => {
    const steps = incident('A stuck lock');
    const acquire = 'raftctl lock locks/report --no-wait -- echo acquired';
    // The command kills the raftctl that holds the lock for it.
    await cluster.run(`raftctl lock locks/report --ttl 1h --value worker-7 -- sh -c 'kill -9 $PPID' || true`);
    await expect(cluster.run(acquire)).rejects.toThrow('ends with 4');
    const found = await cluster.follow(steps.slice(0, 1));
    await cluster.follow(steps.slice(1), { LEASE: found.slice(found.lastIndexOf('/') + 1) });
    expect(await cluster.run(acquire)).toBe('acquired');
  });

  it('make room in a full store', async () => {
    const fill = (key: string): Promise<string> => cluster.run(`printf %0900000d 0 | raftctl put ${key}`);
    await fill('cache/a');
    await expect(fill('orders/a')).rejects.toThrow(/quota/);
    const step = at(incident('A full store'), 0);
    const [status = '', list = '', ...remedy] = step.script.split('\n');
    // It exits with 1 while there is an alarm.
    assertOutput(step, await cluster.run(`${status} || [ $? = 1 ]`));
    expect(await cluster.run(list)).toContain('cache/');
    await cluster.run(...remedy);
    await fill('orders/a');
  });
});
