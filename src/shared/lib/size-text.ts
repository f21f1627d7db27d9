import prettyBytes from 'pretty-bytes';

/** A number of bytes for messages, such as `1.5 MiB`, rounded down. It must be finite. */
export function sizeText(bytes: number): string {
  return prettyBytes(bytes, { binary: true, maximumFractionDigits: 1 });
}
