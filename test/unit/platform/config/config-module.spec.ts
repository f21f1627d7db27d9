import { describe, expect, it } from '@jest/globals';
import { Inject, Injectable, Module } from '@nestjs/common';
import { ConfigService, registerAs } from '@nestjs/config';
import { Test } from '@nestjs/testing';
import { SETTINGS, configModule } from '../../../../src/platform/config/config.module.js';
import { loadSettings } from '../../../../src/platform/config/reading/load-settings.js';
import type { Settings } from '../../../../src/platform/config/table/settings.js';

@Injectable()
class Reader {
  constructor(
    @Inject(SETTINGS) readonly settings: Settings,
    readonly config: ConfigService,
  ) {}
}

/** Imports nothing, so what it gets is global. */
@Module({ providers: [Reader] })
class SomewhereElse {}

async function readerOf(settings: Settings): Promise<Reader> {
  const module = await Test.createTestingModule({
    imports: [configModule(settings), SomewhereElse],
  }).compile();
  return module.get(Reader, { strict: false });
}

function settingsOf(id: string): Settings {
  const line = loadSettings(['-id', id, 'data'], {});
  if (line.kind !== 'run') {
    throw new Error('expected settings');
  }
  return line.settings;
}

describe('the configuration of Nest', () => {
  it('has the settings under the key of their namespace', () => {
    expect(registerAs('settings', () => ({})).KEY).toBe(SETTINGS);
  });

  it('keeps the settings of several nodes in one process apart', async () => {
    const [one, two] = await Promise.all([readerOf(settingsOf('one')), readerOf(settingsOf('two'))]);
    expect([one.settings.id, one.config.get('settings.id')]).toEqual(['one', 'one']);
    expect([two.settings.id, two.config.get('settings.id')]).toEqual(['two', 'two']);
  });

  it('neither reads nor writes the environment of the process', async () => {
    const before = { ...process.env };
    expect(before.PATH).toBeDefined();
    expect((await readerOf(settingsOf('one'))).config.get('PATH')).toBeUndefined();
    expect({ ...process.env }).toEqual(before);
  });
});
