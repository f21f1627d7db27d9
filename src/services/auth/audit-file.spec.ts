import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { open } from 'node:fs/promises';
import type { FileHandle } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { AuditFile } from './audit-file.js';

let folder: string;
let path: string;
/** Node does not export the class. */
let handlePrototype: FileHandle;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'raftdb-audit-file-'));
  path = join(folder, 'audit.log');
  const sample = await open(join(folder, 'sample'), 'w');
  handlePrototype = Object.getPrototypeOf(sample) as FileHandle;
  await sample.close();
});

afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

/** Runs `action` when the next batch has its file, and before it is written. */
function beforeNextWrite(action: () => void): void {
  jest.spyOn(handlePrototype, 'appendFile').mockImplementationOnce(async function (this: FileHandle, data) {
    action();
    await this.appendFile(data);
  });
}

it.each(['moved', 'deleted'])('writes no line to a file that was %s just before', async (how) => {
  const file = new AuditFile(path, jest.fn());
  for (const n of [1, 2, 3]) {
    file.append({ n });
    await file.flush();
    expect(readFileSync(path, 'utf8')).toBe(`{"n":${n}}\n`);
    renameSync(path, `${path}.1`);
    if (how === 'deleted') {
      rmSync(`${path}.1`);
    }
  }
  await file.close();
});

it('repeats a batch whose file was deleted during the write', async () => {
  beforeNextWrite(() => {
    rmSync(path);
  });
  const file = new AuditFile(path, jest.fn());
  file.append({ n: 1 });
  await file.close();
  expect(readFileSync(path, 'utf8')).toBe('{"n":1}\n');
});

it('keeps the moved file while the path cannot be opened', async () => {
  const onError = jest.fn();
  const file = new AuditFile(path, onError);
  await new Promise<void>((resolve) => {
    beforeNextWrite(() => {
      renameSync(path, `${path}.1`);
      mkdirSync(path);
      file.append({ n: 2 });
      resolve();
    });
    file.append({ n: 1 });
  });
  await file.close();
  expect(readFileSync(`${path}.1`, 'utf8')).toBe('{"n":1}\n{"n":2}\n');
  expect(onError).toHaveBeenCalledTimes(1);
});

it('reports the records of a failed write in the next line', async () => {
  beforeNextWrite(() => {
    throw new Error('no space left');
  });
  const file = await new Promise<AuditFile>((resolve) => {
    const failing: AuditFile = new AuditFile(path, () => {
      resolve(failing);
    });
    failing.append({ n: 1 });
    failing.append({ n: 2 });
  });
  file.append({ n: 3 });
  await file.close();
  expect(readFileSync(path, 'utf8')).toBe('{"n":3,"droppedBefore":2}\n');
});

it('starts a new line after a write that stopped within one', async () => {
  beforeNextWrite(() => {
    appendFileSync(path, '{"n"');
    throw new Error('no space left');
  });
  const file = await new Promise<AuditFile>((resolve) => {
    const failing: AuditFile = new AuditFile(path, () => {
      resolve(failing);
    });
    failing.append({ n: 1 });
  });
  file.append({ n: 2 });
  await file.close();
  expect(readFileSync(path, 'utf8')).toBe('{"n"\n{"n":2,"droppedBefore":1}\n');
});

it.each(['{"n"', '{"n"\n'])('starts one new line after %j from an earlier process', async (left) => {
  appendFileSync(path, left);
  const file = new AuditFile(path, jest.fn());
  file.append({ n: 2 });
  await file.close();
  expect(readFileSync(path, 'utf8')).toBe('{"n"\n{"n":2}\n');
});
