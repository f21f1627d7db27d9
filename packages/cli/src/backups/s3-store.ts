import { createHash } from 'node:crypto';
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  paginateListObjectsV2,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import type { CompletedPart, S3Client } from '@aws-sdk/client-s3';
import type { BackupStore, StoredFile } from './backup-store.js';
import { openS3Client } from './s3-client.js';
import type { S3Flags } from './s3-client.js';
import { explainS3Error } from './s3-errors.js';

export interface S3Prefix {
  readonly bucket: string;
  /** Empty, or ends with a slash. */
  readonly prefix: string;
}

/** S3 allows 10,000 parts, so a backup can have 78 GiB. */
const partBytes = 8 * 2 ** 20;
const abortMsMax = 5000;

/** Load this module with `import()`: the SDK is several times the size of the rest of raftctl. */
export class S3Store implements BackupStore {
  private readonly client: S3Client;
  private readonly options: { readonly abortSignal: AbortSignal };

  constructor(
    private readonly place: S3Prefix,
    flags: S3Flags,
    signal: AbortSignal,
  ) {
    this.client = openS3Client(flags);
    this.options = { abortSignal: signal };
  }

  locate(name: string): string {
    return `s3://${this.place.bucket}/${this.place.prefix}${name}`;
  }

  async list(prefix: string): Promise<readonly StoredFile[]> {
    const query = { Bucket: this.place.bucket, Prefix: this.place.prefix + prefix, Delimiter: '/' };
    const files: StoredFile[] = [];
    for await (const { Contents = [] } of paginateListObjectsV2({ client: this.client }, query, this.options)) {
      files.push(
        ...Contents.map(({ Key = '', Size = 0 }) => ({ name: Key.slice(this.place.prefix.length), bytes: Size })),
      );
    }
    return files;
  }

  async sizeOf(name: string): Promise<number> {
    return (await this.client.send(new HeadObjectCommand(this.objectOf(name)), this.options)).ContentLength ?? 0;
  }

  async *read(name: string): AsyncGenerator<Uint8Array, void> {
    const { Body } = await this.client.send(new GetObjectCommand(this.objectOf(name)), this.options);
    try {
      yield* Body as AsyncIterable<Uint8Array>;
    } catch (cause) {
      throw new Error(explainS3Error(cause as Error), { cause });
    }
  }

  /** A multipart upload is invisible until it is completed, even if this process is killed. */
  async write(name: string, content: AsyncIterable<Uint8Array>): Promise<void> {
    const { client, options } = this;
    const { UploadId } = await client.send(new CreateMultipartUploadCommand(this.objectOf(name)), options);
    const upload = { ...this.objectOf(name), UploadId };
    try {
      const Parts: CompletedPart[] = [];
      for await (const Body of partsOf(content)) {
        const PartNumber = Parts.length + 1;
        const ContentMD5 = createHash('md5').update(Body).digest('base64');
        const { ETag } = await client.send(new UploadPartCommand({ ...upload, PartNumber, Body, ContentMD5 }), options);
        Parts.push({ PartNumber, ETag });
      }
      await client.send(new CompleteMultipartUploadCommand({ ...upload, MultipartUpload: { Parts } }), options);
    } catch (error) {
      const abortSignal = AbortSignal.timeout(abortMsMax);
      await client.send(new AbortMultipartUploadCommand(upload), { abortSignal }).catch(() => undefined);
      throw error;
    }
  }

  async delete(name: string): Promise<void> {
    await this.client.send(new DeleteObjectCommand(this.objectOf(name)), this.options);
  }

  close(): void {
    this.client.destroy();
  }

  private objectOf(name: string): { readonly Bucket: string; readonly Key: string } {
    return { Bucket: this.place.bucket, Key: this.place.prefix + name };
  }
}

/** All parts share one buffer: each is valid until the next one is requested. */
async function* partsOf(content: AsyncIterable<Uint8Array>): AsyncGenerator<Buffer, void> {
  const part = Buffer.alloc(partBytes);
  let filled = 0;
  for await (const chunk of content) {
    for (let offset = 0; offset < chunk.length;) {
      if (filled === partBytes) {
        yield part;
        filled = 0;
      }
      const piece = chunk.subarray(offset, offset + partBytes - filled);
      part.set(piece, filled);
      filled += piece.length;
      offset += piece.length;
    }
  }
  yield part.subarray(0, filled);
}
