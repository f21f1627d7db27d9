/** A name that ends in a hyphen and a number, as the pods of a StatefulSet have: `raftdb-3`. */
export interface OrdinalName {
  /** The part before the hyphen. */
  readonly family: string;
  readonly ordinal: number;
}

const pattern = /^(.+)-(0|[1-9]\d{0,5})$/;

/** Reads such a name. Null if the name has another form. */
export function parseOrdinalName(name: string): OrdinalName | null {
  const [, family, digits] = pattern.exec(name) ?? [];
  return family === undefined || digits === undefined ? null : { family, ordinal: Number(digits) };
}
