import type { ByteReader, ByteWriter } from '../../shared/lib/bytes.js';
import { MalformedBytesError, NewerFormatError } from '../../shared/lib/bytes.js';
import { validateKey, validatePrefix } from '../../shared/rules/keys.js';
import { rulesPerTokenMax, tokenIdLengthMax } from './auth-commands.js';
import type { Access, Binding, AuthCommand, Rule, Token } from './auth-commands.js';
import { requireValid } from './value-codec.js';
import { isVisibleAscii, tokenTextLengthMax } from './visible-ascii.js';

export const authStepBytes = { root: 1, create: 2, change: 3, remove: 4, require: 5, expire: 6, unbind: 7 } as const;
const accessBytes = { read: 1, write: 2, admin: 3 } as const;
const scopeBytes = { key: 1, prefix: 2 } as const;

const tokenId = new RegExp(`^[A-Za-z0-9_-]{1,${tokenIdLengthMax}}$`);
const digestForm = /^[0-9a-f]{64}$/;

/**
 * Encodes the command's step as u8, followed by:
 *
 * - root: digest text, replaces u8;
 * - create: a token as {@link writeToken} encodes it;
 * - change: id text, rules;
 * - remove and unbind: id text;
 * - require: required u8;
 * - expire: nowMs u53.
 */
export function writeAuthCommand(writer: ByteWriter, command: AuthCommand): void {
  writer.u8(authStepBytes[command.step]);
  switch (command.step) {
    case 'root':
      writer.text(command.digest).u8(command.replaces ? 1 : 0);
      return;
    case 'create':
      writeToken(writer, command.token);
      return;
    case 'change':
      writeRules(writer.text(command.id), command.rules);
      return;
    case 'remove':
    case 'unbind':
      writer.text(command.id);
      return;
    case 'require':
      writer.u8(command.required ? 1 : 0);
      return;
    case 'expire':
      writer.u53(command.nowMs);
  }
}

/** @throws MalformedBytesError, NewerFormatError. */
export function readAuthCommand(reader: ByteReader): AuthCommand {
  const step = reader.u8();
  switch (step) {
    case authStepBytes.root:
      return { kind: 'rights', step: 'root', digest: readDigest(reader), replaces: reader.flag() };
    case authStepBytes.create:
      return { kind: 'rights', step: 'create', token: readToken(reader) };
    case authStepBytes.change:
      return { kind: 'rights', step: 'change', id: readTokenId(reader), rules: readRules(reader) };
    case authStepBytes.remove:
      return { kind: 'rights', step: 'remove', id: readTokenId(reader) };
    case authStepBytes.unbind:
      return { kind: 'rights', step: 'unbind', id: readTokenId(reader) };
    case authStepBytes.require:
      return { kind: 'rights', step: 'require', required: reader.flag() };
    case authStepBytes.expire:
      return { kind: 'rights', step: 'expire', nowMs: reader.u53() };
    default:
      throw new NewerFormatError(`a change of rights has an unknown type: ${step}`);
  }
}

/**
 * Layout: id text, name text, digest text, expiry u53 (0: none), rule count u32, then per rule its access u8 and scope.
 *
 * A binding precedes all of these: an empty string, issuer text, then u8 0 and subject text, or u8 1 and group text.
 */
export function writeToken(writer: ByteWriter, { id, name, digest, endsMs, rules, binding }: Token): void {
  if (binding !== undefined) {
    writer.text('').text(binding.issuer);
    writer.u8(Number('group' in binding)).text('group' in binding ? binding.group : binding.subject);
  }
  writeRules(
    writer
      .text(id)
      .text(name)
      .text(digest)
      .u53(endsMs ?? 0),
    rules,
  );
}

/** @throws MalformedBytesError, NewerFormatError. */
export function readToken(reader: ByteReader): Token {
  const first = reader.text();
  const bound = first === '' && { binding: readBinding(reader) };
  const id = bound === false ? checkedId(first) : readTokenId(reader);
  const [name, digest, endsMs] = [reader.text(), readDigest(reader), reader.u53()];
  requireThat(isVisibleAscii(name, tokenTextLengthMax), 'the name of a token is invalid');
  return { id, name, digest, endsMs: endsMs === 0 ? null : endsMs, rules: readRules(reader), ...bound };
}

function readBinding(reader: ByteReader): Binding {
  const issuer = reader.text();
  return reader.flag() ? { issuer, group: reader.text() } : { issuer, subject: reader.text() };
}

function writeRules(writer: ByteWriter, rules: readonly Rule[]): void {
  writer.u32(rules.length);
  for (const rule of rules) {
    writer.u8(accessBytes[rule.access]);
    if ('key' in rule) {
      writer.u8(scopeBytes.key).text(rule.key);
    } else if ('prefix' in rule) {
      writer.u8(scopeBytes.prefix).text(rule.prefix);
    }
  }
}

function readRules(reader: ByteReader): readonly Rule[] {
  const count = reader.u32();
  requireThat(count >= 1 && count <= rulesPerTokenMax, `a token has ${count} rules`);
  return Array.from({ length: count }, () => readRule(reader));
}

function readRule(reader: ByteReader): Rule {
  const byte = reader.u8();
  switch (byte) {
    case accessBytes.admin:
      return { access: 'admin' };
    case accessBytes.read:
      return readScope(reader, 'read');
    case accessBytes.write:
      return readScope(reader, 'write');
    default:
      throw new NewerFormatError(`a rule has an unknown type: ${byte}`);
  }
}

function readScope(reader: ByteReader, access: Access): Rule {
  const byte = reader.u8();
  switch (byte) {
    case scopeBytes.key:
      return { access, key: requireValid(reader.text(), validateKey) };
    case scopeBytes.prefix:
      return { access, prefix: requireValid(reader.text(), validatePrefix) };
    default:
      throw new NewerFormatError(`the scope of a rule has an unknown type: ${byte}`);
  }
}

function readTokenId(reader: ByteReader): string {
  return checkedId(reader.text());
}

function checkedId(id: string): string {
  requireThat(tokenId.test(id), 'the id of a token is invalid');
  return id;
}

function readDigest(reader: ByteReader): string {
  const digest = reader.text();
  requireThat(digestForm.test(digest), 'the digest of a secret is invalid');
  return digest;
}

function requireThat(condition: boolean, problem: string): asserts condition {
  if (!condition) {
    throw new MalformedBytesError(problem);
  }
}
