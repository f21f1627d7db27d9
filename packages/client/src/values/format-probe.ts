import type { JsonFormat } from '../json-format.js';

/** Where a part is in its parent: an array index or a member name. Null: it is the whole value. */
export type Name = string | number | null;

/** The format threw, or wrote nothing or null. */
const failed = Symbol('not serialized');

/** Whether a format writes a part differently than `JSON` does, which shows that it knows the type. */
export function writesOwnForm(format: JsonFormat, part: unknown, name: Name): boolean {
  const written = writtenBy(format, part, name);
  return written !== failed && canonical(written) !== canonical(writtenBy(JSON, part, name));
}

/** Whether a format has its own form for a class instance, rather than only for some of its fields. */
export function replacesInstance(format: JsonFormat, instance: object, name: Name): boolean {
  const written = writtenBy(format, instance, name);
  const isByFields = isRecord(written) && Object.keys(written).every((field) => Object.hasOwn(instance, field));
  return !isByFields && writesOwnForm(format, instance, name);
}

/** What a format makes of a part, read back as plain JSON. The part keeps its name, on which a replacer may depend. */
function writtenBy(format: JsonFormat, part: unknown, name: Name): unknown {
  try {
    if (name === null) {
      return JSON.parse(format.stringify(part) ?? '') ?? failed;
    }
    const holder = typeof name === 'number' ? [part] : { [name]: part };
    return Object.values(JSON.parse(format.stringify(holder) ?? '') as object)[0] ?? failed;
  } catch {
    return failed;
  }
}

/** Formats that only sort members compare as equal. */
function canonical(json: unknown): string | undefined {
  return JSON.stringify(json, (_name, part: unknown) =>
    isRecord(part) ? Object.fromEntries(Object.entries(part).sort(([left], [right]) => (left < right ? -1 : 1))) : part,
  );
}

function isRecord(json: unknown): json is object {
  return typeof json === 'object' && json !== null && !Array.isArray(json);
}
