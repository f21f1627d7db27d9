/** So many causes follow the message. */
const causesMax = 3;

/**
 * What a job has thrown, with its causes, such as `fetch failed: connect ECONNREFUSED 10.0.0.7:443`. It never throws. It reads only
 * messages and names, because other members, such as the request of an HTTP client's error, can contain secrets.
 */
export function errorTextOf(thrown: unknown, causeCount = 0): string {
  try {
    const { message, name, cause, errors } = Object(thrown) as Readonly<Record<string, unknown>>;
    const own = [message, name].find((each) => typeof each === 'string' && each !== '') ?? thrown;
    const text = String(own);
    // Node's error for a name with several addresses has no message, but a list of errors.
    const next = cause ?? (Array.isArray(errors) ? (errors[0] as unknown) : undefined);
    const reason = next === undefined || causeCount === causesMax ? '' : errorTextOf(next, causeCount + 1);
    return text.includes(reason) ? text : `${text}: ${reason}`;
  } catch {
    return 'The error has no message.';
  }
}
