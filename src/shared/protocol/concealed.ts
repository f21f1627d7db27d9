/**
 * Whether the console and raftctl conceal the value of a key, which they do if `writeOnly: true` occurs anywhere in the key's own
 * schema. This guards against accidental disclosure, and is not access control.
 *
 * @param schema - A parsed JSON Schema, or undefined for a key without one.
 */
export function isConcealed(schema: unknown): boolean {
  const parts = [schema];
  // The loop also visits what it appends, so deep nesting cannot overflow the stack.
  for (const part of parts) {
    if (typeof part === 'object' && part !== null) {
      if ('writeOnly' in part && part.writeOnly === true) {
        return true;
      }
      Object.values(part).forEach((member) => parts.push(member));
    }
  }
  return false;
}
