import { secretIn } from '../../platform/config/values/secret-files.js';
import { readMountedFile } from '../../shared/io/mounted-files.js';
import { asError } from '../../shared/lib/as-error.js';
import { nativeError } from '../errors/classify-error.js';
import { StorageError } from '../errors/storage.errors.js';
import type { PostgresOptions } from './postgres-options.js';

/** The second is what PAM and LDAP report, which is how some providers check short-lived passwords. */
const authenticationCodes = ['28P01', '28000'];

/** Follows the rotations of a password that comes from a file. */
export class PasswordFile {
  private password: string | null;
  /** Why the latest read failed; null if it succeeded. */
  private fault: string | null = null;

  constructor(private readonly options: PostgresOptions) {
    this.password = options.password;
  }

  /** The options with the password that the file has now, or with the previous one while the file is unusable. */
  async currentOptions(): Promise<PostgresOptions> {
    const { passwordPath } = this.options;
    if (passwordPath !== undefined) {
      const read = await readMountedFile(passwordPath).then(secretIn, (error: unknown) => ({
        fault: asError(error).message,
      }));
      this.password = 'secret' in read ? read.secret : this.password;
      this.fault = 'fault' in read ? read.fault : null;
    }
    return { ...this.options, password: this.password };
  }

  /** The server and the file never change at the same moment, so a refused password is worth a retry. Returns other errors as they are. */
  asOutageIfRefused(error: unknown): unknown {
    const { passwordPath } = this.options;
    const { code, message } = nativeError(error instanceof StorageError ? error.cause : error);
    if (passwordPath === undefined || !authenticationCodes.includes(code)) {
      return error;
    }
    const remedy =
      this.fault === null
        ? `check the role, and the password in ${passwordPath}`
        : `the password file ${passwordPath} is unusable: ${this.fault}`;
    return new StorageError('DISCONNECTED', `Postgres refuses the login (${message}); ${remedy}`, { cause: error });
  }
}
