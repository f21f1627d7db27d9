import { urlPatternStart } from '../../../../src/shared/protocol/schemas.js';

/** The part of Zod's interface for libraries that is read here. */
interface ZodNode {
  readonly _zod: { readonly def: Definition };
}

/** Of a schema or of one of its checks. A format such as `z.url()` is both. */
interface Definition {
  readonly type?: string;
  readonly check?: string;
  readonly format?: string;
  readonly shape?: Readonly<Record<string, ZodNode>>;
  readonly coerce?: boolean;
  readonly pattern?: RegExp;
  readonly protocol?: RegExp;
  /** The function of a refinement or of the program's own format. */
  readonly fn?: unknown;
  readonly in?: ZodNode;
  readonly checks?: readonly ZodNode[];
}

/** A part of a Zod schema, and the keywords that Zod has made of it. */
export interface ConvertedNode {
  readonly zodSchema: ZodNode;
  readonly jsonSchema: Record<string, unknown>;
}

/** Types whose validation JSON Schema does not express. A transformation is a pipe, and can reject a value too. */
const opaqueTypes: readonly unknown[] = ['pipe', 'transform', 'custom', 'date', 'bigint', 'map', 'set'];

/** Formats with a checksum, of which the pattern gives only the shape. */
const checksumFormats: readonly unknown[] = ['credit_card', 'iban'];

/** Makes the keywords accept every value that Zod accepts, and adds those for URLs. */
export function loosen({ zodSchema, jsonSchema }: ConvertedNode): void {
  const { type, shape, coerce, in: input } = zodSchema._zod.def;
  const rules = rulesOf(zodSchema);
  const takesAnyType = coerce === true || type === 'catch' || input?._zod.def.type === 'transform';
  const keepsOnlyType = rules.some(isMisdescribed);
  addUrlPattern(jsonSchema, rules);
  jsonSchema.required &&= (jsonSchema.required as string[]).filter((name) => shape?.[name]?._zod.def.type !== 'catch');
  for (const keyword of Object.keys(jsonSchema).filter((name) => name !== 'writeOnly')) {
    if (takesAnyType || (keepsOnlyType && keyword !== 'type')) {
      Reflect.deleteProperty(jsonSchema, keyword);
    }
  }
}

/** Records and loose objects have `additionalProperties` already, or no `properties`. */
export function close({ zodSchema, jsonSchema }: ConvertedNode): void {
  if (zodSchema._zod.def.type === 'object' && 'properties' in jsonSchema) {
    jsonSchema.additionalProperties ??= false;
  }
}

/** Whether this part can reject a value that its keywords accept after {@link loosen}. */
export function hasUncheckedRule({ zodSchema }: ConvertedNode): boolean {
  const { type, coerce } = zodSchema._zod.def;
  return (
    coerce === true ||
    opaqueTypes.includes(type) ||
    rulesOf(zodSchema).some((rule) => isMisdescribed(rule) || needsCode(rule))
  );
}

function rulesOf({ _zod: { def } }: ZodNode): Definition[] {
  return [def, ...(def.checks ?? []).map((check) => check._zod.def)];
}

/** Zod describes a value after it was trimmed, a pattern without its flags, and IPv6 more narrowly than it checks. */
function isMisdescribed({ check, pattern, format }: Definition): boolean {
  return check === 'overwrite' || /[ims]/.test(pattern?.flags ?? '') || format?.endsWith('v6') === true;
}

function needsCode({ check, pattern, format }: Definition): boolean {
  return check === 'string_format'
    ? pattern === undefined || checksumFormats.includes(format)
    : check === 'custom' || check === 'property';
}

function addUrlPattern(jsonSchema: ConvertedNode['jsonSchema'], rules: readonly Definition[]): void {
  const url = rules.find(({ format, fn }) => format === 'url' && fn === undefined);
  if (url === undefined) {
    return;
  }
  const pattern = `${urlPatternStart}${schemePattern(url.protocol?.source ?? '')}:`;
  if (jsonSchema.pattern === undefined) {
    jsonSchema.pattern = pattern;
  } else {
    jsonSchema.allOf = [jsonSchema.allOf ?? [], { pattern }].flat();
  }
}

/**
 * Translates a `protocol` such as `^postgres(ql)?$`, and allows any scheme for a more complex one. Zod applies it after the parser has
 * lowered the case, and removed tabs and newlines.
 */
function schemePattern(protocol: string): string {
  const [, names] = /^\^((?:\(\?:|\\[+.]|[a-z\d()|?-])+)\$$/.exec(protocol) ?? [];
  // Outside a group, an alternative would lack one of the anchors.
  if (names === undefined || names.replace(/\([^()]*\)/g, '').includes('|')) {
    return String.raw`[A-Za-z][-+.A-Za-z0-9\t\n\r]*`;
  }
  return names.replace(
    /\\?([a-z\d+.-])/g,
    (_, character: string) => `(?:[${character}${character.toUpperCase()}]\\s*)`,
  );
}
