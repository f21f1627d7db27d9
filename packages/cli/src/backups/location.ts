import { basename, dirname, sep } from 'node:path';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import type { BackupStore } from './backup-store.js';
import { DirectoryStore, statIfPresent } from './directory-store.js';
import type { S3Flags } from './s3-client.js';

export interface Location {
  readonly store: BackupStore;
  /** One file of the store. Null: its series of timestamped backups. */
  readonly name: string | null;
}

export interface LocationOptions extends S3Flags {
  readonly signal: AbortSignal;
  /** Whether a final `/latest` stands for the series. An existing local file of that name takes precedence. */
  readonly allowsLatest?: boolean;
}

/** Runs `work` on what the user named: a file, a directory, `s3://bucket/prefix` or `s3://bucket/prefix/NAME.backup`. */
export async function withLocation(
  text: string,
  options: LocationOptions,
  work: (location: Location) => Promise<void>,
): Promise<void> {
  const isUrl = /^(s3:|[a-z][a-z\d]+:\/\/)/i.test(text);
  const location = await (isUrl ? inS3(text, options) : onDisk(text, options));
  try {
    await work(location);
  } finally {
    location.store.close();
  }
}

async function inS3(url: string, options: LocationOptions): Promise<Location> {
  const [, bucket, path = ''] = /^s3:\/\/([\w.-]+)(\/.*)?$/i.exec(url) ?? [];
  const segments = path.split('/').filter((segment) => segment !== '');
  if (bucket === undefined || segments.includes('.') || segments.includes('..')) {
    throw new CommandFailure(
      'A backup location is a file, a directory or s3://BUCKET/PREFIX. Set the address of an S3 server with --s3-endpoint.',
      exitCodes.wrongUse,
    );
  }
  const name = path.endsWith('.backup') ? (segments.pop() ?? null) : null;
  if (options.allowsLatest === true && path.endsWith('/latest')) {
    segments.pop();
  }
  const prefix = segments.map((segment) => `${segment}/`).join('');
  const { S3Store } = await import('./s3-store.js');
  return { store: new S3Store({ bucket, prefix }, options, options.signal), name };
}

async function onDisk(path: string, { allowsLatest = false }: LocationOptions): Promise<Location> {
  if (path === '') {
    throw new CommandFailure('The backup location is empty.', exitCodes.wrongUse);
  }
  const stats = await statIfPresent(path);
  if (stats?.isDirectory() ?? (path.endsWith('/') || path.endsWith(sep))) {
    return { store: new DirectoryStore(path), name: null };
  }
  const name = basename(path);
  const isLatest = allowsLatest && name === 'latest' && stats === null;
  return { store: new DirectoryStore(dirname(path)), name: isLatest ? null : name };
}
