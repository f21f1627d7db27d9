import { decodeText, MalformedBytesError, NewerFormatError, textBytes } from '../../shared/lib/bytes.js';
import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import type { KeyScope } from './auth-commands.js';
import { schemaBytesMax, schemasBytesMax, schemasMax } from './schemas.js';
import type { Schema, SchemaCheck, SchemaCommand } from './schemas.js';
import { readKey, readPrefix } from './value-codec.js';

/*
 *   scope     u8 0 and a key text, or 1 and a prefix text
 *   schema    scope, isNested u8, text
 *   schemas   count u32, then each schema
 *   command   step u8, ifDigest u53 if the step is conditional, then a schema or a scope
 *   check     digest u53, then a block with one byte for each invalid position
 *
 * Every reader throws MalformedBytesError.
 */

const stepBytes = { attach: 1, detach: 2 } as const;
const conditionalStepBytes = { attach: 3, detach: 4 } as const;

export function writeSchemaCommand(writer: ByteWriter, command: SchemaCommand): void {
  if (command.ifDigest === undefined) {
    writer.u8(stepBytes[command.step]);
  } else {
    writer.u8(conditionalStepBytes[command.step]).u53(command.ifDigest);
  }
  if (command.step === 'attach') {
    writeSchema(writer, command.schema);
  } else {
    writeScope(writer, command.scope);
  }
}

export function readSchemaCommand(reader: ByteReader): SchemaCommand {
  const step = reader.u8();
  switch (step) {
    case stepBytes.attach:
      return { kind: 'schema', step: 'attach', schema: readSchema(reader) };
    case stepBytes.detach:
      return { kind: 'schema', step: 'detach', scope: readScope(reader) };
    case conditionalStepBytes.attach:
      return { kind: 'schema', step: 'attach', ifDigest: reader.u53(), schema: readSchema(reader) };
    case conditionalStepBytes.detach:
      return { kind: 'schema', step: 'detach', ifDigest: reader.u53(), scope: readScope(reader) };
    default:
      throw new NewerFormatError(`a schema command has no step ${step}`);
  }
}

export function writeSchemaCheck(writer: ByteWriter, { digest, invalid }: SchemaCheck): void {
  writer.u53(digest).block(Uint8Array.from(invalid));
}

export function readSchemaCheck(reader: ByteReader): SchemaCheck {
  return { digest: reader.u53(), invalid: [...reader.block()] };
}

export function writeSchemas(writer: ByteWriter, schemas: readonly Schema[]): void {
  writer.u32(schemas.length);
  for (const schema of schemas) {
    writeSchema(writer, schema);
  }
}

export function readSchemas(reader: ByteReader): Schema[] {
  const count = reader.u32();
  const schemas = Array.from({ length: Math.min(count, schemasMax) }, () => readSchema(reader));
  if (count > schemasMax || schemas.reduce((bytes, schema) => bytes + schemaBytes(schema), 0) > schemasBytesMax) {
    throw new MalformedBytesError('the schemas exceed their limits');
  }
  return schemas;
}

/** What a schema counts towards `schemasBytesMax`. */
export function schemaBytes({ scope, text }: Schema): number {
  return textBytes('key' in scope ? scope.key : scope.prefix) + textBytes(text);
}

function writeSchema(writer: ByteWriter, { scope, isNested, text }: Schema): void {
  writeScope(writer, scope);
  writer.u8(Number(isNested)).text(text);
}

function readSchema(reader: ByteReader): Schema {
  const [scope, isNested, bytes] = [readScope(reader), reader.flag(), reader.block()];
  if (bytes.length > schemaBytesMax) {
    throw new MalformedBytesError(`a schema has ${bytes.length} bytes`);
  }
  return { scope, isNested, text: decodeText(bytes) };
}

function writeScope(writer: ByteWriter, scope: KeyScope): void {
  if ('key' in scope) {
    writer.u8(0).text(scope.key);
  } else {
    writer.u8(1).text(scope.prefix);
  }
}

function readScope(reader: ByteReader): KeyScope {
  return reader.flag() ? { prefix: readPrefix(reader) } : { key: readKey(reader) };
}
