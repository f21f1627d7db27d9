import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { MalformedBytesError, NewerFormatError } from '../../shared/lib/bytes.js';
import { ttlMsMax, ttlMsMin } from '../../shared/rules/limits.js';
import { isKept } from './lifetimes.js';
import type { LeaseCommand } from './commands.js';
import type { LeaseId, Lifetime, PutLifetime } from './lifetimes.js';

export const leaseStepBytes = { grant: 1, keepAlive: 2, revoke: 3, expire: 4 } as const;
const lifetimeBytes = { lease: 1, ttl: 2, kept: 3 } as const;

/** Encodes its step u8, then id u53 and ttlMs u53 (grant), a count u32 and as many ids u53 (keepAlive), or id u53 (revoke). */
export function writeLeaseCommand(writer: ByteWriter, command: LeaseCommand): void {
  writer.u8(leaseStepBytes[command.step]);
  switch (command.step) {
    case 'grant':
      writer.u53(command.id).u53(command.ttlMs);
      break;
    case 'keepAlive':
      writer.u32(command.ids.length);
      command.ids.forEach((id) => writer.u53(id));
      break;
    case 'revoke':
      writer.u53(command.id);
      break;
    case 'expire':
      break;
  }
}

/** @throws MalformedBytesError, NewerFormatError. */
export function readLeaseCommand(reader: ByteReader): LeaseCommand {
  const step = reader.u8();
  switch (step) {
    case leaseStepBytes.grant:
      return { kind: 'lease', step: 'grant', id: readLeaseId(reader), ttlMs: readTtl(reader) };
    case leaseStepBytes.keepAlive: {
      const count = reader.u32();
      if (count > reader.remaining) {
        throw new MalformedBytesError('a command has more leases than bytes');
      }
      return { kind: 'lease', step: 'keepAlive', ids: Array.from({ length: count }, () => readLeaseId(reader)) };
    }
    case leaseStepBytes.revoke:
      return { kind: 'lease', step: 'revoke', id: readLeaseId(reader) };
    case leaseStepBytes.expire:
      return { kind: 'lease', step: 'expire' };
    default:
      throw new NewerFormatError(`a step of a lease has an unknown type: ${step}`);
  }
}

/** Encodes u8 1 and the lease u53, u8 2 and ttlMs u53, or u8 3 and the optional lifetime of a created key. */
export function writeLifetime(writer: ByteWriter, lifetime: PutLifetime): void {
  if (isKept(lifetime)) {
    writeOptionalLifetime(writer.u8(lifetimeBytes.kept), lifetime.ifCreated);
  } else if ('lease' in lifetime) {
    writer.u8(lifetimeBytes.lease).u53(lifetime.lease);
  } else {
    writer.u8(lifetimeBytes.ttl).u53(lifetime.ttlMs);
  }
}

/** @throws MalformedBytesError, NewerFormatError. */
export function readLifetime(reader: ByteReader): PutLifetime {
  const kind = reader.u8();
  if (kind !== lifetimeBytes.kept) {
    return readNewLifetime(reader, kind);
  }
  return { ifCreated: reader.flag() ? readNewLifetime(reader, reader.u8()) : undefined };
}

function readNewLifetime(reader: ByteReader, kind: number): Lifetime {
  switch (kind) {
    case lifetimeBytes.lease:
      return { lease: readLeaseId(reader) };
    case lifetimeBytes.ttl:
      return { ttlMs: readTtl(reader) };
    default:
      throw new NewerFormatError(`a lifetime has an unknown type: ${kind}`);
  }
}

/** @throws MalformedBytesError if it is 0. */
export function readLeaseId(reader: ByteReader): LeaseId {
  const id = reader.u53();
  if (id === 0) {
    throw new MalformedBytesError('a lease is 0');
  }
  return id;
}

function readTtl(reader: ByteReader): number {
  return checkedTtl(reader.u53());
}

/** @throws MalformedBytesError if no lease or key can last so long. */
export function checkedTtl(ttlMs: number): number {
  if (ttlMs < ttlMsMin || ttlMs > ttlMsMax) {
    throw new MalformedBytesError(`a lifetime is ${ttlMs} ms`);
  }
  return ttlMs;
}

/** u8 0, or 1 and a lifetime. */
export function writeOptionalLifetime(writer: ByteWriter, lifetime: PutLifetime | undefined): void {
  writer.u8(Number(lifetime !== undefined));
  if (lifetime !== undefined) {
    writeLifetime(writer, lifetime);
  }
}

export function readOptionalLifetime(reader: ByteReader): PutLifetime | undefined {
  return reader.flag() ? readLifetime(reader) : undefined;
}
