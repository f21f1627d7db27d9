/** A fast hash of 32 bits, whose high bits are the best. Clients can choose texts that collide, so no cost may depend on it alone. */
export function textHash(text: string): number {
  let hash = 0;
  for (let index = 0; index < text.length; index += 1) {
    hash = hashWith(hash, text.charCodeAt(index));
  }
  return hash;
}

/** The {@link textHash} of a text that is longer by one UTF-16 unit. */
export function hashWith(hash: number, unit: number): number {
  return Math.imul(hash ^ unit, 0x9e3779b1);
}
