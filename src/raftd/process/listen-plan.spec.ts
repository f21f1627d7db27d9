import { describe, expect, it } from '@jest/globals';
import { planListening } from './listen-plan.js';
import type { ListenPlan } from './listen-plan.js';

/** Addresses that need no name service. */
function plan(options: {
  readonly name: string;
  readonly bind?: string;
  readonly found: readonly string[];
  readonly hostname?: string;
}): Promise<ListenPlan> {
  const { name, bind = null, found, hostname = 'db1' } = options;
  const machine = { hostname, addresses: ['127.0.0.1', '::1', '192.0.2.7', '2001:db8::7'] };
  const lookUp = (): Promise<readonly string[]> => Promise.resolve(found);
  return planListening({ bind, advertised: `${name}:8091` }, { machine, lookUp });
}

describe('a name that is a loopback address on this machine', () => {
  it.each([
    ['db1', 'db1'],
    ['db1.example.org', 'db1'],
    ['DB1', 'db1.example.org'],
  ])('%s: others reach the host %s under it, as an installer left it in /etc/hosts', async (name, hostname) => {
    const { hosts, note } = await plan({ name, hostname, found: ['127.0.1.1'] });
    expect(hosts).toEqual(['0.0.0.0', '::']);
    expect(note).toEqual({
      level: 'log',
      text: expect.stringContaining(`${name} is 127.0.1.1 on this machine, and is its host name`),
    });
  });

  it('is not opened to others where it is not the name of the machine, and the log says so', async () => {
    const { hosts, note } = await plan({ name: 'local.test', found: ['127.0.0.1'] });
    expect(hosts).toEqual(['127.0.0.1']);
    expect(note).toEqual({ level: 'warn', text: expect.stringContaining('the node listens only there') });
  });

  it('is what the settings say where they say where to listen, or where it is localhost', async () => {
    expect(await plan({ name: 'db1', bind: 'db1', found: ['127.0.1.1'] })).toMatchObject({
      hosts: ['127.0.1.1'],
      note: null,
    });
    for (const name of ['localhost', 'app.localhost', 'localhost.localdomain']) {
      const found = ['127.0.0.1', '::1'];
      expect(await plan({ name, hostname: name, found })).toEqual({ hosts: found, port: 8091, note: null });
    }
    expect(await plan({ name: '127.0.0.1', hostname: '127.0.0.1', found: ['127.0.0.1'] })).toMatchObject({
      note: null,
    });
  });
});

describe('a name that is known to others', () => {
  it('is listened at with all its addresses that this machine has', async () => {
    const found = ['2001:db8::7', '192.0.2.7', '192.0.2.8'];
    expect(await plan({ name: 'db1', found })).toEqual({ hosts: found.slice(0, 2), port: 8091, note: null });
  });

  it('and that is another machine is tried all the same, so that the error says so', async () => {
    expect(await plan({ name: 'db2', found: ['192.0.2.8'] })).toMatchObject({ hosts: ['192.0.2.8'] });
  });
});
