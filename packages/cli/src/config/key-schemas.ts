import { isConcealed } from '../../../../src/shared/protocol/concealed.js';
import type { AttachedSchema } from '../../../../src/shared/protocol/schemas.js';
import type { RaftdbClient } from '../../../client/src/index.js';

/** The schemas that the token may read. Whoever may read a key may read its own schema, so none is missed for a value that was read. */
export class KeySchemas {
  private readonly concealing: readonly AttachedSchema[];

  constructor(private readonly all: readonly AttachedSchema[]) {
    this.concealing = all.filter(({ schema }) => isConcealed(schema));
  }

  /** Fails unless the schemas are known, so that no error reveals a value. */
  static async load(client: RaftdbClient): Promise<KeySchemas> {
    return new KeySchemas(await client.listSchemas());
  }

  hasOwn(key: string): boolean {
    return this.all.some((schema) => 'key' in schema && schema.key === key);
  }

  covers(key: string): boolean {
    return this.all.some((schema) => appliesTo(schema, key));
  }

  conceals(key: string): boolean {
    return this.concealing.some((schema) => appliesTo(schema, key));
  }
}

function appliesTo(schema: AttachedSchema, key: string): boolean {
  return 'key' in schema ? schema.key === key : key.startsWith(schema.prefix);
}
