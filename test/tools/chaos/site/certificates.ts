import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { validFor } from '../../../../src/raftd/subcommands/make-certificates.js';
import { issueCertificate, makeAuthority } from '../../../../src/platform/tls/issue-certificates.js';
import type { IssuedCertificate } from '../../../../src/platform/tls/issue-certificates.js';
import { replaceFile } from './replace-file.js';

/** The host name of a node or a service. Every name resolves to 127.0.0.1. */
export function hostOf(id: string): string {
  return `${id}.raftdb.test`;
}

/** The CA of a run. Its certificates have no IP address, so whoever verifies an address in place of the name fails. */
export class Certificates {
  readonly caFile: string;

  private constructor(
    private readonly folder: string,
    readonly authority: IssuedCertificate,
  ) {
    this.caFile = join(folder, 'ca.crt');
    writeFileSync(this.caFile, authority.cert);
  }

  static async create(folder: string): Promise<Certificates> {
    return new Certificates(folder, await makeAuthority('chaos', validFor(365)));
  }

  /** Clients in this process use `localhost`, because it does not have the name servers of the run. */
  issue(id: string): Promise<IssuedCertificate> {
    return issueCertificate(this.authority, [hostOf(id), 'localhost'], validFor(90));
  }

  /** Creates or replaces the files of a node. @returns Its `--tls-dir`. */
  deploy(id: string, { cert, key }: IssuedCertificate): string {
    const folder = join(this.folder, `${id}.tls`);
    mkdirSync(folder, { recursive: true });
    replaceFile(join(folder, 'ca.crt'), this.authority.cert);
    replaceFile(join(folder, 'tls.key'), key);
    replaceFile(join(folder, 'tls.crt'), cert);
    return folder;
  }
}
