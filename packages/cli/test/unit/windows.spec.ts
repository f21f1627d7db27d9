import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { Command } from 'commander';
import { requireSeparator, spawnCommand, untilSpawned } from '../../src/job/child.js';
import { redactUsageError } from '../../src/redaction.js';
import { updateFile } from '../../src/sync/synced-file.js';

const { platform, argv } = process;
const folder = mkdtempSync(join(tmpdir(), 'raftctl-windows-'));

afterEach(() => {
  Object.defineProperty(process, 'platform', { value: platform });
  process.argv = argv;
});

afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe.each([
  ['win32', true],
  ['linux', false],
])('on %s', (value, isWindows) => {
  beforeEach(() => {
    Object.defineProperty(process, 'platform', { value });
    process.argv = [];
  });

  it('advises cmd /c for a missing program only on Windows', async () => {
    const message = await untilSpawned(spawnCommand(['no-such-program'], {})).then(String, String);
    expect(message.includes('cmd /c no-such-program')).toBe(isWindows);
  });

  it('advises quotes for a missing -- only on Windows', () => {
    expect(() => {
      requireSeparator('lock a', ['node']);
    }).toThrow(isWindows ? /PowerShell.*'--'/ : /lock a -- node$/);
  });

  it.each(['[command...]', '<value>'])('advises quotes for a dash in %s only on Windows', (operand) => {
    const message = redactUsageError("error: unknown option '-x'\n", new Command('any').argument(operand));
    expect(message).toContain('Put -- before');
    expect(message.includes('PowerShell')).toBe(isWindows);
  });

  it.each([
    ['666', '640', !isWindows],
    ['444', '400', !isWindows],
    ['666', '444', true],
  ])('compares the mode %s with %s as far as the system stores it', async (current, wanted, isReplaced) => {
    const file = join(folder, value + wanted);
    writeFileSync(file, 'same');
    chmodSync(file, current);
    const update = await updateFile(file, Buffer.from('same'), { mode: Number.parseInt(wanted, 8) });
    expect(update).toMatchObject({ isReplaced });
  });
});
