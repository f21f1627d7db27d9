import { Ajv2020 } from 'ajv/dist/2020.js';
import type { LightMyRequestResponse } from 'fastify';

interface Media {
  readonly schema: { readonly $ref: string };
}

interface Body {
  readonly description?: string;
  readonly content?: Readonly<Record<string, Media>>;
  readonly 'x-raw-types'?: readonly string[];
}

interface Operation {
  readonly requestBody?: Body;
  readonly responses: Readonly<Record<string, Body>>;
}

interface Document {
  readonly paths: Readonly<Record<string, Readonly<Record<string, Operation>>>>;
  readonly components: { readonly schemas: object };
}

type Response = Pick<LightMyRequestResponse, 'statusCode' | 'headers' | 'body'>;

/** Checks requests and responses against the OpenAPI document. Each method returns the violations. A route is like `GET /key/{path}`. */
export class Contract {
  private readonly ajv = new Ajv2020({ strict: false, validateFormats: false });
  private readonly document: Document;

  constructor(text: string) {
    this.document = JSON.parse(text, closeObjects) as Document;
    this.ajv.addSchema({ components: { schemas: this.document.components.schemas } }, 'api');
  }

  checkValue(schemaName: string, value: unknown): string[] {
    return this.check(`#/components/schemas/${schemaName}`, value);
  }

  checkRequest(route: string, body: unknown): string[] {
    const media =
      this.operation(route).requestBody?.content?.[
        Buffer.isBuffer(body) ? 'application/octet-stream' : 'application/json'
      ];
    return media === undefined
      ? ['undocumented request body']
      : this.check(media.schema.$ref, Buffer.isBuffer(body) ? '' : body);
  }

  checkResponse(route: string, response: Response, url = ''): string[] {
    const { statusCode, headers, body } = response;
    const documented = responseFor(this.operation(route), statusCode);
    if (documented === undefined) {
      return [`undocumented status ${statusCode}: ${body}`];
    }
    if (route.startsWith('HEAD') || (body === '' && documented.content === undefined)) {
      return [];
    }
    const type = String(headers['content-type']).replace(/;.*/, '');
    const media = documented.content?.[type];
    if (media === undefined) {
      return isRaw(documented, type, url) ? [] : [`undocumented content type ${type} for ${statusCode}`];
    }
    const value: unknown = /[/+]json$/.test(type) ? JSON.parse(body) : body;
    return [
      ...this.check(media.schema.$ref, value),
      ...(statusCode >= 400 ? checkCode(documented, statusCode, value) : []),
    ];
  }

  private operation(route: string): Operation {
    const [method = '', path = ''] = route.split(' ');
    return this.document.paths[path]?.[method.toLowerCase()] ?? { responses: {} };
  }

  private check(reference: string, value: unknown): string[] {
    return this.ajv.validate(`api${reference}`, value) ? [] : [`${JSON.stringify(value)}: ${this.ajv.errorsText()}`];
  }
}

/** The document allows fields that a later release adds. This release must document all of its own. */
function closeObjects(_name: string, part: { readonly properties?: object } | null): unknown {
  return Object.keys(part?.properties ?? {}).length > 0 ? { ...part, additionalProperties: false } : part;
}

/** The response `default` counts only for the statuses that it names. */
function responseFor({ responses }: Operation, status: number): Body | undefined {
  return (
    responses[status] ??
    (responses.default?.description?.includes(`${status} \``) === true ? responses.default : undefined)
  );
}

function isRaw(body: Body, type: string, url: string): boolean {
  return url.includes('raw=true') && body['x-raw-types']?.includes(type) === true;
}

function checkCode({ description = '' }: Body, status: number, problem: unknown): string[] {
  const { code } = problem as { readonly code: string };
  return [`\`${code}\`:`, `${status} \`${code}\``].some((text) => description.includes(text))
    ? []
    : [`undocumented code ${code}`];
}
