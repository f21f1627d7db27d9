/** Whether a person is at this stream. Some CI systems give their jobs a terminal, which nobody answers and which ends in a log. */
export function isAttended(stream: { readonly isTTY?: boolean }): boolean {
  return stream.isTTY === true && /^(?:|0|false)$/i.test(process.env.CI ?? '');
}
