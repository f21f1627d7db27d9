/** Their clients get the token from a function. */
export const rotatedTokenNames: readonly string[] = ['a', 'b'];

/** One process at a time uses each of these tokens. */
export const tokenNames = [...rotatedTokenNames, 'c'];

/**
 * Clients send the name and the version of their token. The secret is inserted when the request arrives, as by a service mesh, so that
 * running clients and late requests have access to a rebuilt cluster.
 */
export class Tokens {
  /** By name, and then by version. */
  private readonly secrets = new Map(tokenNames.map((name) => [name, ['']]));
  private readonly deployedVersions = new Map<string, number>();

  /** The option `token` of a client. */
  optionOf(name: string): string | (() => string) {
    const read = (): string => `${name}.${this.deployedVersions.get(name) ?? 0}`;
    return rotatedTokenNames.includes(name) ? read : read();
  }

  /** Of the latest version. */
  idOf(name: string): string {
    return this.idsOf(name).at(-1) ?? '';
  }

  idsOf(name: string): string[] {
    return (this.secrets.get(name) ?? []).map(idIn);
  }

  /** Gives the latest version another secret. */
  replace(name: string, secret: string): void {
    this.secrets.get(name)?.splice(-1, 1, secret);
  }

  /** Clients use the new version only after {@link deploy}. */
  addVersion(name: string, secret: string): void {
    this.secrets.get(name)?.push(secret);
  }

  deploy(name: string): void {
    this.deployedVersions.set(name, (this.secrets.get(name)?.length ?? 1) - 1);
  }

  withSecret(authorization: string): string {
    const [name = '', version] = authorization.replace('Bearer ', '').split('.');
    const secret = this.secrets.get(name)?.[Number(version)];
    return secret === undefined ? authorization : `Bearer ${secret}`;
  }
}

/** The id in a token or an `Authorization` header. */
export function idIn(text: string): string {
  return text.replace('Bearer ', '').split('.')[0] ?? '';
}
