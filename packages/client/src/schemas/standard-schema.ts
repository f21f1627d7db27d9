/** What libraries such as Zod, Valibot and ArkType have in common: https://standardschema.dev */
export interface StandardSchema<Values> {
  readonly '~standard': {
    readonly validate: (value: unknown) => SchemaResult<Values> | Promise<SchemaResult<Values>>;
  };
}

type SchemaResult<Values> =
  { readonly value: Values; readonly issues?: undefined } | { readonly issues: readonly SchemaIssue[] };

export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

export function pathOf({ path }: SchemaIssue): string[] {
  return Array.from(path ?? [], (part) =>
    String((Object(part) as { readonly key?: PropertyKey }).key ?? (part as PropertyKey)),
  );
}

/** The message of an issue without the rejected value, which some libraries quote and which may hold a secret. */
export function messageWithoutValue(issue: SchemaIssue, root: unknown): string {
  const { message } = issue;
  const value = pathOf(issue).reduce((parent, name) => (Object(parent) as Record<string, unknown>)[name], root);
  if (typeof value === 'string') {
    return message.replaceAll(JSON.stringify(value), 'a string').replaceAll(`"${value}"`, 'a string');
  }
  // ArkType appends a whole object or array if a rule across its members fails.
  return message.replace(/ \(was [[{].*/s, '');
}
