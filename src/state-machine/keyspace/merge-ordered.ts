/**
 * Joins two lists that are ordered by form (see key-order.ts). Each form comes once, with what either list has for it.
 */
export function* mergeOrdered<Left, Right>(
  left: Iterator<readonly [form: string, item: Left]>,
  right: Iterator<readonly [form: string, item: Right]>,
): Generator<readonly [form: string, left: Left | undefined, right: Right | undefined], void> {
  let a = left.next();
  let b = right.next();
  while (a.done !== true || b.done !== true) {
    if (b.done === true || (a.done !== true && a.value[0] < b.value[0])) {
      const [form, item] = valueOf(a);
      yield [form, item, undefined];
      a = left.next();
    } else if (a.done === true || b.value[0] < a.value[0]) {
      yield [b.value[0], undefined, b.value[1]];
      b = right.next();
    } else {
      yield [a.value[0], a.value[1], b.value[1]];
      a = left.next();
      b = right.next();
    }
  }
}

function valueOf<Item>(result: IteratorResult<Item, unknown>): Item {
  return result.value as Item;
}
