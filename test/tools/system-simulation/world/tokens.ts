import type { Cluster } from './cluster.js';
import type { ServerRequest } from './server.js';

/** Their clients get the token from a function. */
export const rotatedTokenNames: readonly string[] = ['a', 'b'];

/** One process at a time uses each of these tokens. */
export const tokenNames = [...rotatedTokenNames, 'c'];

/**
 * Clients send the version of their token in place of a secret. The network inserts the secret for the valid version, so that running
 * clients keep their access to a rebuilt cluster.
 */
export class Tokens {
  private readonly validVersions = new Map<string, number>();
  private readonly deployedVersions = new Map<string, number | undefined>();

  /** The option `token` of a client. */
  optionOf(name: string): string | (() => string) {
    const read = (): string => placeholderOf(this.deployedVersions.get(name));
    return rotatedTokenNames.includes(name) ? read : read();
  }

  /** Clients are refused from now until {@link deploy}. */
  replace(name: string): void {
    this.validVersions.set(name, (this.validVersions.get(name) ?? 0) + 1);
  }

  deploy(name: string): void {
    this.deployedVersions.set(name, this.validVersions.get(name));
  }

  authorizationAt(cluster: Cluster, name: string, { headers: { authorization = '' } }: ServerRequest): string {
    const isValid = authorization === `Bearer ${placeholderOf(this.validVersions.get(name))}`;
    return isValid ? `Bearer ${cluster.tokens.get(name) ?? ''}` : authorization;
  }
}

function placeholderOf(version = 0): string {
  return `version.${version}`;
}
