import { Logger } from '@nestjs/common';
import { ThrottledLogger } from '../../shared/lib/throttled-logger.js';
import { certificateWarnings, expiryWarning, usageWarning, validityWarning } from './certificate-warnings.js';
import { areSame, describeAuthorities, describeCertificate, isOver, readCertificates } from './certificates.js';
import type { CertificateFiles, Certificates } from './certificates.js';
import { CertificateError } from '../../shared/io/pem.js';

/** Pause between two reminders that a certificate ends, in milliseconds. */
const reminderIntervalMs = 24 * 3_600_000;

/** What is said about the certificates of a port. */
export interface CertificateUse {
  /** Who dials this port. */
  readonly by: 'clients' | 'members';
  /** The host name that others dial at this port. */
  readonly host: string;
  /** Whether another port has the same certificate and says what is wrong with it. */
  readonly isShared?: boolean;
}

/**
 * The certificates of one port, as they are in their files now.
 *
 * A Secret can be replaced between the reading of two files. So a pair that does not fit is looked at once more before it counts
 * as a mistake; the former one stays in use then.
 */
export class RenewedCertificates {
  private readonly logger = new Logger('Tls');
  private readonly listeners: (() => void)[] = [];
  /** What was wrong at the last reload; null: nothing. */
  private fault: string | null = null;
  private isFaultLogged = false;
  private remindedMs = performance.now();
  private loggedExpiryWarning: string | null = null;

  private constructor(
    private readonly files: CertificateFiles,
    private present: Certificates,
    private readonly use: CertificateUse,
  ) {
    this.logNotes();
  }

  /** @throws CertificateError. */
  static async open(files: CertificateFiles, use: CertificateUse): Promise<RenewedCertificates> {
    const log = new ThrottledLogger(new Logger('Tls'), performance);
    const found = await readCertificates(files, ({ message }) => {
      log.onChange('warn', `the node waits for its certificates: ${message}`, { subject: 'files' });
    });
    return new RenewedCertificates(files, found, use);
  }

  get current(): Certificates {
    return this.present;
  }

  /** Why the certificate in use is not valid now; null if it is, or if the other port reports it. */
  get warning(): string | null {
    return this.use.isShared === true ? null : validityWarning(this.files, this.present);
  }

  /** Calls `listener` after each change. */
  onRenewed(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** Takes the files over if they have changed. Never rejects. */
  async reload(): Promise<void> {
    try {
      const found = await readCertificates(this.files);
      if (isOver(found) && !isOver(this.present)) {
        throw new CertificateError(`${this.files.cert} has expired (${found.own.validTo}): renew it`);
      }
      this.fault = null;
      this.isFaultLogged = false;
      if (!areSame(found, this.present)) {
        this.takeOver(found);
      }
    } catch (error) {
      this.recordFault(error instanceof Error ? error.message : String(error));
    }
    this.remind();
  }

  private takeOver(found: Certificates): void {
    this.logRenewal(found);
    this.present = found;
    this.logNotes();
    this.listeners.forEach((listener) => {
      listener();
    });
  }

  /** Whoever replaces an authority has to know when all nodes have the new file. */
  private logRenewal(found: Certificates): void {
    const { cert, ca } = this.files;
    const { by } = this.use;
    if (!found.cert.equals(this.present.cert)) {
      this.logger.log(`${cert} is renewed for ${by}: ${describeCertificate(found)}`);
    }
    if (ca !== null && found.ca !== null && this.present.ca?.equals(found.ca) === false) {
      this.logger.log(`${ca} is renewed for ${by}: ${describeAuthorities(ca, found.ca)}`);
    }
  }

  private logNotes(): void {
    this.loggedExpiryWarning = expiryWarning(this.files, this.present);
    if (this.use.isShared !== true) {
      const { by, host } = this.use;
      // The CA file of the HTTP port is for client certificates. It need not have signed that of the node.
      const files = by === 'clients' ? { ...this.files, ca: null } : this.files;
      const notes = [...certificateWarnings(files, this.present, host), usageWarning(files, this.present, by)];
      notes
        .filter((note) => note !== null)
        .forEach((note) => {
          this.logger.warn(note);
        });
    }
  }

  private remind(): void {
    const note = this.use.isShared === true ? null : expiryWarning(this.files, this.present);
    if (
      note !== null &&
      (note !== this.loggedExpiryWarning || performance.now() - this.remindedMs >= reminderIntervalMs)
    ) {
      this.remindedMs = performance.now();
      this.logger.warn(note);
    }
    this.loggedExpiryWarning = note;
  }

  private recordFault(text: string): void {
    const { ca } = this.files;
    const isSaidElsewhere = this.use.isShared === true && (ca === null || !text.includes(ca));
    if (this.fault !== null && !this.isFaultLogged && !isSaidElsewhere) {
      this.logger.error(`the previous certificate stays in use: ${text}`);
    }
    this.isFaultLogged ||= this.fault !== null;
    this.fault = text;
  }
}
