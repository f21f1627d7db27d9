import sortedBtree from 'sorted-btree';
import { bulkLoad } from 'sorted-btree/extended/bulkLoad.js';
import unionModule from 'sorted-btree/extended/union.js';

/** Maximum number of keys in a node, and of children. */
const nodeLengthMax = 32;

/**
 * A B+ tree whose `clone` takes constant time: both trees share their nodes until one of them writes.
 *
 * The package is CommonJS: its default import is the module, which holds the class under `default`.
 */
export const SortedTree = sortedBtree.default;
export type SortedTree<K, V> = sortedBtree.default<K, V>;

/** Compares by UTF-16 units, which is fast: one native comparison per step down the tree. */
export function compareUnits(left: string, right: string): number {
  return left < right ? -1 : left > right ? 1 : 0;
}

/** Builds a tree from sorted keys and their values, beginning at the leaves. This takes no longer than copying them. */
export function treeOf<V>(keys: string[], values: V[]): SortedTree<string, V> {
  return bulkLoad(keys, values, nodeLengthMax, compareUnits);
}

/** Joins two trees. A key that both have keeps the value of `newer`. */
export function unionOf<V>(older: SortedTree<string, V>, newer: SortedTree<string, V>): SortedTree<string, V> {
  return unionModule.default<SortedTree<string, V>, string, V>(older, newer, (_key, _old, value) => value);
}
