import { Ajv2020 } from 'ajv/dist/2020.js';
import type { LightMyRequestResponse } from 'fastify';

interface Media {
  readonly schema: { readonly $ref: string };
  readonly examples?: object;
}

interface Body {
  readonly content?: Readonly<Record<string, Media>>;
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

  checkResponse(route: string, response: Response): string[] {
    const { statusCode, headers, body } = response;
    const { responses } = this.operation(route);
    const documented = responses[statusCode] ?? responses[`${Math.floor(statusCode / 100)}XX`];
    if (documented === undefined) {
      return [`undocumented status ${statusCode}: ${body}`];
    }
    if (route.startsWith('HEAD') || (body === '' && documented.content === undefined)) {
      return [];
    }
    const type = String(headers['content-type']).replace(/;.*/, '');
    const media = documented.content?.[type];
    if (media === undefined) {
      return [`undocumented content type ${type} for ${statusCode}`];
    }
    const value: unknown = /[/+]json$/.test(type) ? JSON.parse(body) : body;
    return [...this.check(media.schema.$ref, value), ...(statusCode >= 400 ? checkCode(media, value) : [])];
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

function checkCode({ examples = {} }: Media, problem: unknown): string[] {
  const { code } = problem as { readonly code: string };
  return code in examples ? [] : [`undocumented code ${code}`];
}
