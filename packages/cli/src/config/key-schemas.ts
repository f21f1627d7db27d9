import { concealedScopes, isCovered } from '../../../../src/shared/protocol/concealed.js';
import type { ConcealedList, SchemaScope } from '../../../../src/shared/protocol/schemas.js';
import { hasCode } from '../../../client/src/index.js';
import type { RaftdbClient } from '../../../client/src/index.js';

/** The schemas that the token may read, and the keys that are concealed, also by schemas that it may not read. */
export class KeySchemas {
  constructor(
    private readonly all: readonly (SchemaScope & { readonly schema: unknown })[],
    private readonly concealed: readonly SchemaScope[] = concealedScopes(all),
  ) {}

  /** Fails unless the schemas are known, so that no error reveals a value. */
  static async load(client: RaftdbClient): Promise<KeySchemas> {
    const all = await client.listSchemas();
    try {
      return new KeySchemas(all, (await client.request<ConcealedList>('GET', '/schema/concealed')).concealed);
    } catch (error) {
      // A node of 0.8.0 lacks the route.
      if (hasCode(error, 'NOT_FOUND')) {
        return new KeySchemas(all);
      }
      throw error;
    }
  }

  hasOwn(key: string): boolean {
    return this.all.some((schema) => 'key' in schema && schema.key === key);
  }

  covers(key: string): boolean {
    return isCovered({ key }, this.all);
  }

  conceals(key: string): boolean {
    return isCovered({ key }, this.concealed);
  }
}
