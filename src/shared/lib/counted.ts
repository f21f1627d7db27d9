/** `1 key`, `2 keys`. @param plural - For an irregular noun, or one with its verb: `keys were`. */
export function counted(count: number, singular: string, plural = `${singular}s`): string {
  return `${count} ${count === 1 ? singular : plural}`;
}
