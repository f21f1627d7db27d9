/** The meaning of the error codes that concern the address. */
const causes: Readonly<Record<string, string>> = {
  EADDRINUSE: 'the port is in use',
  EADDRNOTAVAIL: 'the address does not belong to this machine',
  EACCES: 'this user may not listen on that port',
  ENOTFOUND: 'the name does not resolve',
  EAI_AGAIN: 'the name does not resolve now',
};

/** The node cannot listen on a port. The message says which, why, and which settings choose it. */
export class ListenError extends Error {
  constructor(message: string, options: ErrorOptions) {
    super(message, options);
    this.name = 'ListenError';
  }
}

/**
 * Runs `listen`, which listens at `place`.
 *
 * @param place - For whom and where it listens, and the settings that choose this.
 * @throws ListenError if the address is not available, otherwise what `listen` throws.
 */
export async function orListenError<T>(
  place: { readonly what: string; readonly host: string; readonly port: number; readonly settings: string },
  listen: () => Promise<T>,
): Promise<T> {
  try {
    return await listen();
  } catch (error) {
    const cause = causes[String((error as { readonly code?: unknown } | null)?.code)];
    if (cause === undefined) {
      throw error;
    }
    const { what, host, port, settings } = place;
    const shown = host.includes(':') ? `[${host}]` : host;
    throw new ListenError(`cannot listen for ${what} on ${shown}:${port}: ${cause}; check ${settings}`, {
      cause: error,
    });
  }
}
