export interface StoredFile {
  readonly name: string;
  readonly bytes: number;
}

/** A directory or an S3 prefix. It may also hold files that are not backups. */
export interface BackupStore {
  /** The path or URL of a file, as `raftctl restore` accepts it. */
  locate(name: string): string;
  /** The files directly in the store whose names start with `prefix`, in any order. */
  list(prefix: string): Promise<readonly StoredFile[]>;
  /** Rejects if there is no such file. */
  sizeOf(name: string): Promise<number>;
  read(name: string): AsyncIterable<Uint8Array>;
  /** The file appears only after `content` has ended without an error. Durable when the promise resolves. */
  write(name: string, content: AsyncIterable<Uint8Array>): Promise<void>;
  delete(name: string): Promise<void>;
  close(): void;
}
