import { fromOrderedForm, toOrderedForm } from './records/key-order.js';

/** The keys of a lease at one moment. `Mutation` deletes them in this order. */
export class LeasedKeys implements Iterable<string> {
  /** @param forms - See key-order.ts. Only `Mutation` reads them. */
  constructor(readonly forms: readonly string[]) {}

  without(key: string): LeasedKeys {
    const excluded = toOrderedForm(key);
    return new LeasedKeys(this.forms.filter((form) => form !== excluded));
  }

  *[Symbol.iterator](): Generator<string, void> {
    for (const form of this.forms) {
      yield fromOrderedForm(form);
    }
  }
}
