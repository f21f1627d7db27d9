import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { DirectoryFreeSpace } from './directory-free-space.js';

let directory: string;

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'raftdb-space-'));
});

afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

describe('DirectoryFreeSpace', () => {
  it('is a number of bytes for a directory', async () => {
    expect(await new DirectoryFreeSpace(directory).bytes()).toBeGreaterThan(0);
  });

  it('is not known where there is no directory', async () => {
    expect(await new DirectoryFreeSpace(join(directory, 'none')).bytes()).toBeNull();
  });

  it('is what the volume says again once there is room after a shortage, and leaves nothing behind', async () => {
    const freeSpace = new DirectoryFreeSpace(directory);
    freeSpace.recordShortage();

    expect(await freeSpace.bytes()).toBeGreaterThan(0);
    expect(readdirSync(directory)).toEqual([]);
  });
});
