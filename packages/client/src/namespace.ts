import type { FolderPage, Holder } from '../../../src/shared/protocol/answers.js';
import { whyPrefixIsOpen } from '../../../src/shared/rules/open-prefix.js';
import { requireText } from './check-options.js';
import { RaftdbError } from './errors.js';
import type { OperationResult, Transaction, TransactionAnswer } from './transactions.js';
import type { Selected } from './watching/selection.js';

const branchNames = ['if', 'then', 'else'] as const;

/** The members of conditions and operations that name a key, a prefix or a lock. */
const namingMembers = ['key', 'prefix', 'after', 'lock'] as const;

/** Translates between the names that a program uses and those in the store, which begin with `prefix`. */
export class Namespace {
  static readonly root = new Namespace('');

  constructor(readonly prefix: string) {}

  /**
   * The namespace of a prefix within this one.
   *
   * @param option - The name under which the caller takes `literal`.
   * @throws TypeError if the prefix does not keep the keys of others out, unless it is marked as literal.
   */
  child(prefix: string, literal: boolean | undefined, option: string): Namespace {
    const reason =
      prefix === '' ? 'An empty namespace covers all keys. Name a prefix, such as "app/"' : whyPrefixIsOpen(prefix);
    if (reason !== null && literal !== true) {
      throw new TypeError(
        `${reason}, or pass ${option}: true. Only the literal form keeps the existing keys and locks.`,
      );
    }
    return new Namespace(this.prefix + prefix);
  }

  /** The name of a key or lock in the store. @throws RaftdbError for an empty one, which nodes refuse without a namespace. */
  full(name: string): string {
    if (name === '' && this.prefix !== '') {
      const message =
        'A key, a lock name or a prefix to delete must not be empty. To empty a namespace, call deletePrefix outside it.';
      throw new RaftdbError(message, { code: 'INVALID_KEY', status: null });
    }
    return this.fullPrefix(name);
  }

  /** As {@link full}, for a prefix or position of a read, which may be empty. */
  fullPrefix(prefix: string): string {
    if (this.prefix === '') {
      return prefix;
    }
    requireText('A key', prefix);
    return this.prefix + prefix;
  }

  /** The name in the program. */
  relative(name: string): string {
    return name.slice(this.prefix.length);
  }

  fullSelection({ keys, prefixes }: Selected): Selected {
    if (this.prefix === '') {
      return { keys, prefixes };
    }
    return {
      keys: [keys ?? []].flat().map((key) => this.full(key)),
      prefixes: [prefixes ?? (keys === undefined ? '' : [])].flat().map((prefix) => this.fullPrefix(prefix)),
    };
  }

  /** Leaves what is malformed for the node to refuse. @throws TypeError if serializing could turn it into a name outside the namespace. */
  fullTransaction(transaction: Transaction): Transaction {
    if (this.prefix === '') {
      return transaction;
    }
    const part: Record<string, unknown> = { ...transaction };
    requirePlain(part);
    if (part.op === 'list') {
      part.prefix ??= '';
    }
    for (const member of namingMembers.filter((name) => (part[name] ?? null) !== null)) {
      const name = part[member] as string;
      part[member] = part.op === 'list' ? this.fullPrefix(name) : this.full(name);
    }
    for (const branch of branchNames.filter((name) => Array.isArray(part[name]))) {
      part[branch] = (part[branch] as Transaction[]).map((inner) => this.fullTransaction(inner));
    }
    return part;
  }

  relativeItem<Keyed extends { readonly key: string }>(item: Keyed): Keyed {
    return this.prefix === '' ? item : { ...item, key: this.relative(item.key) };
  }

  relativeHolder<Named extends Holder>(holder: Named): Named {
    return this.prefix === '' ? holder : { ...holder, name: this.relative(holder.name) };
  }

  relativePage<Value>(page: FolderPage<Value>): FolderPage<Value> {
    return this.prefix === ''
      ? page
      : { ...this.relativeItems(page), prefixes: page.prefixes.map((prefix) => this.relative(prefix)) };
  }

  relativeResults<Answer extends Pick<TransactionAnswer, 'results'>>(answer: Answer): Answer {
    return this.prefix === ''
      ? answer
      : { ...answer, results: answer.results?.map((result) => this.relativeResult(result)) ?? null };
  }

  private relativeResult(result: OperationResult): OperationResult {
    if ('item' in result) {
      return { item: result.item && this.relativeItem(result.item) };
    }
    if ('items' in result) {
      return this.relativeItems(result);
    }
    return 'results' in result ? this.relativeResults(result) : result;
  }

  private relativeItems<Listed extends Pick<FolderPage, 'items' | 'next'>>(page: Listed): Listed {
    const items = page.items.map((item) => this.relativeItem(item));
    return { ...page, items, next: page.next === null ? null : this.relative(page.next) };
  }
}

function requirePlain(part: Readonly<Record<string, unknown>>): void {
  requireText('An op', part.op ?? '');
  if ('toJSON' in part || branchNames.some((name) => !Array.isArray(part[name] ?? []))) {
    throw new TypeError('In a namespace, a transaction must consist of arrays and plain objects, without toJSON.');
  }
}
