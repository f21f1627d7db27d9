import { ApiQuery } from '@nestjs/swagger';
import type { ApiHeaderOptions } from '@nestjs/swagger';
import { QueryParser } from './query-parameters.js';

export type ParameterSchema = NonNullable<ApiHeaderOptions['schema']>;

interface QueryParameterOptions {
  readonly name: string;
  /** Only documented: the handler checks the presence and the value of a parameter. */
  readonly required: boolean;
  readonly description: string;
  /** A parameter of type `array` may be repeated. */
  readonly schema: ParameterSchema;
}

const DECLARED = Symbol('query parameters');
const parsers = new WeakMap<object, QueryParser>();

/** Makes a route accept a query parameter, and adds it to the OpenAPI document. Swagger's `ApiQuery` would only do the latter. */
export function QueryParameter(options: QueryParameterOptions): MethodDecorator {
  return (target, key, descriptor) => {
    const handler = descriptor.value as object;
    Reflect.defineMetadata(DECLARED, [...declaredBy(handler), options], handler);
    ApiQuery(options)(target, key, descriptor);
  };
}

/** Accepts the parameters that a handler declares with {@link QueryParameter}. */
export function queryParserOf(handler: object): QueryParser {
  let parser = parsers.get(handler);
  if (parser === undefined) {
    const declared = declaredBy(handler);
    parser = new QueryParser(
      declared.map(({ name }) => name),
      declared.filter(({ schema }) => 'type' in schema && schema.type === 'array').map(({ name }) => name),
    );
    parsers.set(handler, parser);
  }
  return parser;
}

function declaredBy(handler: object): readonly QueryParameterOptions[] {
  return (Reflect.getMetadata(DECLARED, handler) ?? []) as readonly QueryParameterOptions[];
}
