import type { SchemaScope } from '../../../shared/protocol/schemas.js';
import { decodeText } from '../../../shared/lib/bytes.js';
import { valueDepthMax } from '../../../shared/rules/limits.js';
import { scanValue } from '../../../shared/lib/json/json-scanner.js';
import { schemaBytesMax } from '../../../state-machine/index.js';
import type { Schema } from '../../../state-machine/index.js';
import { Problem } from '../../index.js';
import type { ApiRequest, QueryParameters } from '../../index.js';
import { faultText } from '../shared/key-body.js';
import { checkedKey, checkedPrefix } from '../shared/read-options.js';

/** @throws Problem INVALID_PARAMETER, INVALID_KEY, INVALID_JSON, BODY_TOO_LARGE. */
export function schemaOf({ query, body }: ApiRequest): Schema {
  const [scope, isNested] = [scopeOf(query), query.flag('nested')];
  if (isNested && ('key' in scope || /[^/]$/.test(scope.prefix))) {
    throw new Problem('INVALID_PARAMETER', 'A nested schema requires a prefix that ends with a slash.');
  }
  if (body.length > schemaBytesMax) {
    throw new Problem(
      'BODY_TOO_LARGE',
      `A schema must be at most ${schemaBytesMax} bytes. Split it over several prefixes.`,
    );
  }
  const scanned = scanValue(body, { depthMax: valueDepthMax });
  if (scanned.kind !== 'value') {
    throw new Problem('INVALID_JSON', faultText(body, scanned));
  }
  return { scope, isNested, text: decodeText(scanned.value) };
}

/** @throws Problem INVALID_PARAMETER, INVALID_KEY. */
export function scopeOf(query: QueryParameters): SchemaScope {
  const [key, prefix] = [query.text('key'), query.text('prefix')];
  if ((key === null) === (prefix === null)) {
    throw new Problem('INVALID_PARAMETER', 'Specify either key or prefix.');
  }
  return key === null ? { prefix: checkedPrefix(prefix ?? '') } : { key: checkedKey(key) };
}

/** @throws Problem INVALID_PARAMETER. */
export function ifDigestOf(query: QueryParameters): number | undefined {
  return query.integer('ifDigest', { min: 0, max: Number.MAX_SAFE_INTEGER }) ?? undefined;
}
