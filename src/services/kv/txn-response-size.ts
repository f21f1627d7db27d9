import { transactionReadBytesMax } from '../../shared/rules/limits.js';
import { jsonLength } from '../../state-machine/index.js';
import type { KeyValueStore, Operation, Transaction } from '../../state-machine/index.js';

/** About what an item has besides its key and value: its revisions, its lifetime and the names of its members. */
const itemOverheadBytes = 128;

/** About how many bytes the reads of a transaction return, judged by the values that this node has now. */
export function expectedResponseBytes(transaction: Transaction, store: Pick<KeyValueStore, 'read' | 'isBusy'>): number {
  let longestPut = 0;
  function storedBytes(key: string): number {
    // Reading a busy store would stall the node.
    if (store.isBusy) {
      return transactionReadBytesMax;
    }
    const stored = store.read().keyspace.get(key);
    return stored === undefined ? 0 : jsonLength(stored);
  }
  function bytesOf(operation: Operation): number {
    switch (operation.op) {
      case 'put':
        // A later operation may read it.
        longestPut = Math.max(longestPut, jsonLength(operation));
        return 0;
      case 'get':
        return itemOverheadBytes + operation.key.length + Math.max(longestPut, storedBytes(operation.key));
      case 'list':
        return transactionReadBytesMax;
      case 'txn':
        return largerBranch(operation);
      case 'increment':
      case 'delete':
      case 'deletePrefix':
        return 0;
    }
  }
  function largerBranch({ then, else: otherwise }: Transaction): number {
    return Math.max(...[then, otherwise].map((branch) => branch.reduce((sum, each) => sum + bytesOf(each), 0)));
  }
  return Math.min(transactionReadBytesMax, largerBranch(transaction));
}
