/** A copy of the arrays and plain objects in a value, for a function of the program that may change them. Other parts are shared. */
export function deepCopy<Value>(value: Value): Value {
  if (Array.isArray(value)) {
    return value.map(deepCopy) as Value;
  }
  if (!isPlainObject(value)) {
    return value;
  }
  const members = Object.entries(value).map(([name, member]): [string, unknown] => [name, deepCopy(member)]);
  return Object.setPrototypeOf(Object.fromEntries(members), Object.getPrototypeOf(value) as object | null) as Value;
}

/** Whether a value consists only of its named members, unlike an array, bytes or an instance of a class. */
export function isPlainObject(value: unknown): value is Record<string, unknown> {
  // `exactJson` keeps a text under a symbol, which the bundle of the Nest module cannot name.
  if (typeof value !== 'object' || value === null || Object.getOwnPropertySymbols(value).length > 0) {
    return false;
  }
  const prototype = Object.getPrototypeOf(value) as object | null;
  // Comparing with `Object.prototype` would fail for an object of another realm.
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}
