import { isStandard } from '../json-format.js';
import type { JsonFormat } from '../json-format.js';

interface Results {
  readonly results?: readonly (Results & { value?: unknown })[] | null;
}

/** Whether the body of a transaction has an increment. A stored value can look like one. */
export function mentionsIncrement(body: string | undefined): boolean {
  return /"op"\s*:\s*"increment"/.test(body ?? '');
}

/** The format for the response to a transaction with increments. A sum is no stored value, so it stays a number. */
export function withPlainSums(format: JsonFormat): JsonFormat {
  const parse = (text: string): unknown => {
    const parsed = format.parse(text) as Results;
    restoreSums(parsed, JSON.parse(text) as Results);
    return parsed;
  };
  return isStandard(format) ? format : { parse, stringify: (value) => format.stringify(value) };
}

/** @param wire - The same response as plain JSON. */
function restoreSums(parsed: Results, wire: Results): void {
  for (const [index, plain] of (wire.results ?? []).entries()) {
    const result = parsed.results?.[index] ?? {};
    if ('value' in plain) {
      result.value = plain.value;
    }
    restoreSums(result, plain);
  }
}
