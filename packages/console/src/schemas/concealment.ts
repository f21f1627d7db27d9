import { exactJson } from 'raftdb-client';
import type { AttachedSchema, RaftdbClient } from 'raftdb-client';
import { isConcealed } from '../../../../src/shared/protocol/concealed.js';
import { readSchemas, schemasIntervalMs } from './use-schemas.js';

/** With `unknown` the schemas could not be read, so the value is concealed as a precaution. */
export type Visibility = 'visible' | 'concealed' | 'unknown';

/**
 * Decides which values a view conceals. The view asks after it has read its values and before it shows them, so a secret is never
 * judged by schemas that are older than it.
 */
export class Concealment {
  private known:
    { readonly revision: number; readonly untilMs: number; readonly keys: ReadonlySet<string> } | undefined;

  /** @param revision - That of the newest value which the view has read. */
  async read(client: RaftdbClient, revision: number, signal: AbortSignal): Promise<(key: string) => Visibility> {
    if (this.known?.revision !== revision || performance.now() > this.known.untilMs) {
      try {
        const keys = concealedKeys(await readSchemas(client, signal));
        this.known = { revision, untilMs: performance.now() + schemasIntervalMs, keys };
      } catch {
        return () => 'unknown';
      }
    }
    const { keys } = this.known;
    return (key) => (keys.has(key) ? 'concealed' : 'visible');
  }
}

export function concealedKeys(schemas: readonly AttachedSchema[]): Set<string> {
  // The console's client leaves members named `value` unparsed, also in a schema.
  const conceals = ({ schema }: AttachedSchema): boolean => isConcealed(JSON.parse(exactJson.stringify(schema)));
  return new Set(schemas.flatMap((attached) => ('key' in attached && conceals(attached) ? [attached.key] : [])));
}
