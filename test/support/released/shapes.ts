/** Replaces each scalar of a JSON value with its type, and keeps only the first item of each array. */
export function shapeOf(value: unknown): unknown {
  if (Array.isArray(value)) {
    return value.slice(0, 1).map(shapeOf);
  }
  if (isObject(value)) {
    return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, shapeOf(member)]));
  }
  return value === null ? 'null' : typeof value;
}

/** What `current` has removed or changed, one line each. Additions are compatible, and the type `null` matches any other. */
export function incompatibilities(recorded: unknown, current: unknown, path: string): string[] {
  if (current === undefined) {
    return [`${path} is missing`];
  }
  if (Array.isArray(recorded)) {
    return ofList(recorded, Array.isArray(current) ? current : [], path);
  }
  if (isObject(recorded)) {
    const members = isObject(current) ? current : {};
    return Object.keys(recorded).flatMap((key) => incompatibilities(recorded[key], members[key], `${path}.${key}`));
  }
  const isCompatible = recorded === current || recorded === 'null' || current === 'null';
  return isCompatible ? [] : [`${path}: ${JSON.stringify(recorded)} became ${JSON.stringify(current)}`];
}

/** A list is either a set of names or the shape of an array. */
function ofList(recorded: readonly unknown[], current: readonly unknown[], path: string): string[] {
  return recorded.flatMap((item) => {
    if (typeof item === 'string') {
      return current.includes(item) ? [] : [`${path}: ${item} is missing`];
    }
    return incompatibilities(item, current[0], `${path}[]`);
  });
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
