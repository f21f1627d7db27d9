/** Reports a mistake that fails no call. Browsers have no process warnings. */
export function warn(message: string): void {
  const { process } = globalThis as { process?: { emitWarning?(message: string, type: string): void } };
  if (process?.emitWarning === undefined) {
    console.warn(`RaftdbWarning: ${message}`);
  } else {
    process.emitWarning(message, 'RaftdbWarning');
  }
}

/** For programs without types that pass `(url, options)`. An error would break those that work without their options. */
export function warnOfSecondArgument(callee: string, argumentCount: number): void {
  if (argumentCount > 1) {
    warn(
      `${callee} ignores its second argument, including any token. Pass all options in one object: ${callee}({ endpoints, token }).`,
    );
  }
}
