/** A fast hash of 32 bits, whose high bits are the best. Clients can choose texts that collide, so no cost may depend on it alone. */
export function textHash(text: string): number {
  let hash = 0;
  for (let index = 0; index < text.length; index += 1) {
    hash = Math.imul(hash ^ text.charCodeAt(index), 0x9e3779b1);
  }
  return hash;
}
