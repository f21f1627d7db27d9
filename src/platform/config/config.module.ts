import type { DynamicModule } from '@nestjs/common';
import { ConfigModule, getConfigToken, registerAs } from '@nestjs/config';
import type { Settings } from './table/settings.js';

const namespace = 'settings';

/** Injection token of the {@link Settings}: the `KEY` of their namespace. */
export const SETTINGS = getConfigToken(namespace);

/**
 * Provides the settings to the modules that have no namespace of their own.
 *
 * They come from the caller alone, because several nodes can share a process. Without these options, Nest would read the environment
 * and the file `.env`, and write to the environment.
 */
export function configModule(settings: Settings): Promise<DynamicModule> {
  return ConfigModule.forRoot({
    isGlobal: true,
    ignoreEnvFile: true,
    validatePredefined: false,
    skipProcessEnv: true,
    load: [registerAs(namespace, () => settings)],
  });
}
