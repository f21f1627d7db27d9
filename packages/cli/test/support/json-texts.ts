import * as fc from 'fast-check';

const space = fc.constantFrom('', '', ' ', '\r\n\t');
const spelledStrings = ['"\\u00e9\\/"', '"\\ud83d\\ude00"', '"\ufeff"', '"\\\\"', '",\\"value\\":[ "'];
const string = fc.oneof(
  fc.string({ unit: 'binary' }).map((text) => JSON.stringify(text)),
  fc.constantFrom(...spelledStrings, '"value"', '"__proto__"', '"10"', '"2"'),
);
const number = fc.stringMatching(/^-?(0|[1-9]\d{0,24})(\.\d{0,3}0)?([eE][+-]?\d{1,3})?$/);

/** JSON as people spell it, which a parser would not write back the same way. */
export const jsonText: fc.Arbitrary<string> = fc.letrec<{ value: string }>((tie) => {
  const element = fc.tuple(space, tie('value'), space).map((parts) => parts.join(''));
  const member = fc.tuple(space, string, space, fc.constant(':'), element).map((parts) => parts.join(''));
  const array = fc.array(element, { maxLength: 4 }).map((elements) => `[${elements.join()}]`);
  const object = fc.array(member, { maxLength: 4 }).map((members) => `{${members.join()}}`);
  return { value: fc.oneof({ maxDepth: 3 }, number, string, fc.constantFrom('null', 'true', 'false'), array, object) };
}).value;

const key = fc.oneof(
  fc.string({ unit: 'binary', minLength: 1 }).filter((text) => !text.includes('\0')),
  fc.string({ minLength: 1 }),
  fc.constantFrom('..', '__proto__', 'value', 'kvs', 'header', '\ufeffa', 'a\nb', '7'),
);

/** Pairs of a key and a JSON text, in the order of the store. */
export function keysWithJson(count: number): fc.Arbitrary<[string, string][]> {
  return fc
    .uniqueArray(fc.tuple(key, jsonText), { selector: ([name]) => name, minLength: count, maxLength: count })
    .map((pairs) => pairs.toSorted(([one], [other]) => Buffer.compare(Buffer.from(one), Buffer.from(other))));
}

export function exportOf(pairs: readonly (readonly [string, string])[]): string {
  return `{\n${pairs.map(([name, json]) => `  ${JSON.stringify(name)}: ${json}`).join(',\n')}\n}\n`;
}
