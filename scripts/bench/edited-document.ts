import { deepStrictEqual, rejects } from 'node:assert/strict';
import type { RaftdbClient } from '../../packages/client/src/index.js';

const key = 'config/upgrade';

/** A document with its own schema, which is edited at every node during an upgrade. */
export class EditedDocument {
  /** Newest first. */
  private readonly written: { readonly edit: number }[] = [];

  constructor(
    private readonly urls: readonly string[],
    private readonly Client: typeof RaftdbClient,
  ) {}

  /** Every node must accept the schema and an edit, refuse a typo, and know all edits. */
  async edit(): Promise<void> {
    for (const url of this.urls) {
      const client = new this.Client(url);
      try {
        await client.putSchema({ key }, { required: ['edit'] });
        this.written.unshift({ edit: this.written.length });
        await client.put(key, this.written[0]);
        await rejects(client.put(key, { eidt: 0 }), { code: 'SCHEMA_VIOLATION' });
        const values: unknown[] = [];
        for await (const change of client.history(key)) {
          values.push('value' in change ? change.value : null);
        }
        deepStrictEqual(values, this.written);
      } finally {
        await client.close();
      }
    }
  }
}
