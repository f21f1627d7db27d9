import type { INestApplication } from '@nestjs/common';
import { DocumentBuilder, SwaggerModule } from '@nestjs/swagger';
import type { OpenAPIObject } from '@nestjs/swagger';
import { z } from 'zod';
import type { ProblemCode } from '../../api/problems.js';
import { programVersion } from '../../config/reading/program-version.js';
import { Problem } from '../../services/call/problem.js';
import { consensusDetails, problemBody } from '../answers/problem-answer.js';
import { problemKinds } from '../answers/problem.js';
import { indentJson } from '../answers/readable-answer.js';
import { showBodiesAsSent } from './explorer-plugin.js';

const description = `A distributed key-value store on Raft.

Every route reads its body as JSON in UTF-8 whatever the content type says; a charset other than UTF-8 and a compressed
body are answered 415, a body above the limit 413, headers above 16 KiB 431, a request that arrives too slowly 408.
A parameter that a route does not take, or takes twice, is answered 400. In a query, \`+\` is a space.
Every route takes \`pretty\`, which has JSON come in lines; a browser that opens an address as a page gets it so.
Once tokens are required, a request without one is answered 401, and one that its token does not allow 403.
A path that exists under other methods is answered 405 with \`Allow\`. A write that a browser makes for a page of
another site (\`Sec-Fetch-Site: cross-site\`) is answered 403.

Errors are \`application/problem+json\`; their \`code\` says which one it is. What an answer of 503 says holds where it has
a \`code\`: a proxy between answers 503 of its own, after which a write may have happened.`;

/** The OpenAPI document of the application, made from its controllers. */
export function makeDocument(app: INestApplication): OpenAPIObject {
  const base = new DocumentBuilder()
    .setOpenAPIVersion('3.1.0')
    .setTitle('raftdb')
    .setDescription(description)
    .setVersion(programVersion)
    .addTag('keys', 'Reading and writing.')
    .addTag('cluster', 'Members and their state.')
    .addTag('tokens', 'Who may do what.')
    .addTag('health', 'For probes.')
    .addBearerAuth(
      {
        type: 'http',
        scheme: 'bearer',
        bearerFormat: 'ID.SECRET',
        description: 'A token: its id, a dot and its secret.',
      },
      'token',
    )
    .addSecurityRequirements('token')
    .build();
  const document = SwaggerModule.createDocument(app, base, {
    operationIdFactory: (_controller, method) => method,
    standardSchemaConverter: (schema, { schemaType }) =>
      schema instanceof z.ZodType ? withComponents(jsonSchema(schema, schemaType)) : undefined,
  });
  Object.values(document.paths).forEach(sortParameters);
  const components = { ...document.components };
  components.schemas = { ...components.schemas, Problem: jsonSchema(problemSchema, 'output') };
  components.examples = Object.fromEntries(problemCodes.map((code) => [code, { value: exampleOf(code) }]));
  return { ...document, components };
}

/** The body of every error. */
const problemSchema = z
  .looseObject({
    type: z.string().meta({ description: 'A URN made of the code.' }),
    title: z.string().meta({ description: 'The same for every problem of this code.' }),
    status: z.int(),
    detail: z.string().meta({ description: 'What went wrong and what to do about it.' }),
    code: z.string().meta({ description: 'For programs.', examples: ['KEY_NOT_FOUND'] }),
    requestId: z.string().meta({ description: 'Under which the log of the node has more; also in X-Request-Id.' }),
  })
  .meta({ description: 'An error (RFC 9457). Some have further members.' });

const problemCodes = Object.keys(problemKinds) as ProblemCode[];

/** An error as it is answered. */
function exampleOf(code: ProblemCode): unknown {
  const details: Readonly<Partial<Record<ProblemCode, string>>> = consensusDetails;
  const problem = new Problem(code, details[code] ?? `${problemKinds[code].title}.`);
  return JSON.parse(problemBody(problem, 'kq0Zr3u9T1yPZc5a-1f'));
}

/** The order in which people fill them in. */
const parameterPlaces = ['path', 'query', 'header'];

function sortParameters(path: OpenAPIObject['paths'][string]): void {
  for (const operation of [path.get, path.head, path.put, path.post, path.delete]) {
    operation?.parameters?.sort((left, right) => placeOf(left) - placeOf(right));
  }
}

function placeOf(parameter: object): number {
  return 'in' in parameter ? parameterPlaces.indexOf(String(parameter.in)) : -1;
}

/** Serves the explorer at `/docs` and the document at `/docs/openapi.json`; both work without a leader. */
export function setUpExplorer(app: INestApplication): void {
  SwaggerModule.setup('docs', app, () => makeDocument(app), {
    jsonDocumentUrl: 'docs/openapi.json',
    yamlDocumentUrl: 'docs/openapi.yaml',
    customSiteTitle: 'raftdb',
    // The bar shows the name of the explorer alone.
    customCss: '.swagger-ui .topbar { display: none }',
    customJsStr: `window.indentJson = ${indentJson.toString()};`,
    swaggerOptions: { plugins: [showBodiesAsSent] },
  });
}

type SchemaObject = NonNullable<NonNullable<OpenAPIObject['components']>['schemas']>[string];

/** JSON Schema 2020-12, which OpenAPI 3.1 takes as it is. */
export function jsonSchema(schema: z.ZodType, io: 'input' | 'output'): SchemaObject {
  const made = z.toJSONSchema(schema, {
    io,
    override: ({ jsonSchema: part }) => {
      forgetWidestBounds(part);
    },
  });
  // The dialect is the one of the document and stands nowhere in it.
  return Object.fromEntries(Object.entries(made).filter(([name]) => name !== '$schema'));
}

/** Schemas with an id are components of the document. Only so can they contain themselves. */
function withComponents(schema: SchemaObject): { schema: SchemaObject; components: Record<string, SchemaObject> } {
  const { $defs: components = {}, ...rest } = schema as SchemaObject & { $defs?: Record<string, SchemaObject> };
  return { schema: rest, components };
}

/** What any whole number of JavaScript keeps is no bound of ours, and the explorer would show it as the example. */
function forgetWidestBounds(part: { minimum?: number; maximum?: number }): void {
  if (part.minimum === Number.MIN_SAFE_INTEGER) {
    delete part.minimum;
  }
  if (part.maximum === Number.MAX_SAFE_INTEGER) {
    delete part.maximum;
  }
}
