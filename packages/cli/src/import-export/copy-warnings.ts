import type { CopyRequest, RaftdbClient } from '../../../client/src/index.js';
import { isWrongSite } from '../../../client/src/requests/verdict.js';
import { KeySchemas } from '../config/key-schemas.js';
import { counted } from '../output/output.js';
import type { Output } from '../output/output.js';
import { lifetimeOf } from './expiring-keys.js';

const expires =
  'a permanent key was replaced, and now expires with the TTL or lease of its source. `raftctl put` makes a key permanent.';
const reveals =
  'the source is concealed and the destination is not, so diffs will show its values. Attach a schema with writeOnly by `raftctl schema set`.';

/** The side effects of a `cp` or `mv`. Each kind is reported once, however many keys it affects. */
export class CopyWarnings {
  private readonly affected = new Map<string, { readonly first: string; readonly count: number }>();

  private constructor(private readonly schemas: KeySchemas) {}

  /** A copy prints no value, so it need not fail where a proxy refuses the list of schemas. */
  static async load(client: RaftdbClient): Promise<CopyWarnings> {
    return new CopyWarnings(
      await KeySchemas.load(client).catch((error: unknown) => {
        if (!isWrongSite(error)) {
          throw error;
        }
        return new KeySchemas([]);
      }),
    );
  }

  readonly onCopied: CopyRequest['onCopied'] = ({ source, key, replaced }) => {
    if (replaced !== undefined && lifetimeOf(replaced) === 'permanent' && lifetimeOf(source) === 'expiring') {
      this.add({ warning: expires, key });
    }
    if (this.schemas.conceals(source.key) && !this.schemas.conceals(key)) {
      this.add({ warning: reveals, key });
    }
  };

  print(output: Output): void {
    for (const [warning, { first, count }] of this.affected) {
      const others = count > 1 ? ` and ${counted(count - 1, 'other key')}` : '';
      output.note(`Warning: ${JSON.stringify(first)}${others}: ${warning}`);
    }
  }

  private add({ warning, key }: { readonly warning: string; readonly key: string }): void {
    const { first = key, count = 0 } = this.affected.get(warning) ?? {};
    this.affected.set(warning, { first, count: count + 1 });
  }
}
