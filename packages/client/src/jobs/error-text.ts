/** So many causes follow the message. */
const causesMax = 3;

/** Of an object without a message, these members are shown with their values, and so many with their names. */
const shownNames = ['code', 'status', 'statusCode', 'error', 'reason'];
const membersMax = 10;

const noMessage = 'The error has no message.';

/**
 * What a job has thrown, with its causes, such as `fetch failed: connect ECONNREFUSED 10.0.0.7:443`. It never throws. It reads only
 * messages, names and codes, because other members, such as the request of an HTTP client's error, can contain secrets.
 */
export function errorTextOf(thrown: unknown, causeCount = 0): string {
  try {
    const { message, name, cause, errors } = Object(thrown) as Readonly<Record<string, unknown>>;
    const text =
      [message, name].find((each): each is string => typeof each === 'string' && each !== '') ?? describe(thrown);
    // Node's error for a name with several addresses has no message, but a list of errors.
    const next = cause ?? (Array.isArray(errors) ? (errors[0] as unknown) : undefined);
    const reason = next === undefined || causeCount === causesMax ? '' : errorTextOf(next, causeCount + 1);
    return text.includes(reason) ? text : `${text}: ${reason}`;
  } catch {
    return noMessage;
  }
}

function describe(thrown: unknown): string {
  const object = Object(thrown) as Readonly<Record<string, unknown>>;
  const text = object === thrown && typeof object.toString !== 'function' ? '[object Object]' : String(thrown);
  if (object !== thrown || !text.includes('[object ')) {
    return text;
  }
  const names = new Set([...shownNames.filter((name) => name in object), ...Object.keys(object)]);
  const members = [...names].slice(0, membersMax).map((name) => {
    const value = shownNames.includes(name) ? object[name] : undefined;
    return `${name}: ${typeof value === 'string' || typeof value === 'number' ? JSON.stringify(value) : '…'}`;
  });
  return members.length === 0 ? noMessage : `An object without a message: { ${members.join(', ')} }`;
}
