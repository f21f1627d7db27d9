/**
 * Asks for the `--` that ends the options. On Windows, the user may have typed it: npm installs raftctl as a PowerShell script, and
 * PowerShell removes a bare `--` from the arguments of a script.
 *
 * @param what - The rest of the sentence.
 */
export function putSeparatorBefore(what: string): string {
  const advice = `Put -- before ${what}`;
  return process.platform === 'win32'
    ? `${advice}\nPowerShell removes a bare --, so type it with quotes there: '--'`
    : advice;
}
