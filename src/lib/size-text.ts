const units = ['KiB', 'MiB', 'GiB'];

/** A number of bytes for messages, such as `1.5 MiB`. */
export function sizeText(bytes: number): string {
  const power = units.findLastIndex((_, place) => bytes >= 1024 ** (place + 1)) + 1;
  return `${Number((bytes / 1024 ** power).toFixed(1))} ${units[power - 1] ?? 'bytes'}`;
}
