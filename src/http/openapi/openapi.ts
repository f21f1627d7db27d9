import type { INestApplication } from '@nestjs/common';
import { DocumentBuilder, SwaggerModule } from '@nestjs/swagger';
import type { OpenAPIObject, ParameterObject, ReferenceObject } from '@nestjs/swagger';
import type { Settings } from '../../platform/config/table/settings.js';
import { programVersion } from '../../platform/config/reading/program-version.js';
import { indentJson } from '../responses/pretty-json.js';
import { foldDetails, foldStyles } from './explorer-folds.js';
import { pollWatches, resolveOnePath, showBodiesAsSent } from './explorer-plugin.js';
import { explorerStyles } from './explorer-styles.js';
import { namedSchemas } from './named-schemas.js';

const description = `1. **Write a key:** open \`POST /key\` below and click **Execute**.
2. **Read it back** with \`GET /key/{path}\`, then try \`GET /watch\` and \`POST /lock/{path}\`. The examples are prefilled.
3. **Got a 401?** Click **Authorize** and enter a token. The root token is \`root.\` followed by the secret in the root token file.

<details><summary>Conventions for all requests</summary>

- JSON bodies are parsed as UTF-8 regardless of the content type. Other charsets and compressed bodies return 415.
- An oversized body returns 413, headers above 16 KiB return 431, and a request that arrives too slowly returns 408.
- Unknown or duplicate query parameters return 400. In a query string, \`+\` is a space.
- \`?pretty\` indents JSON. A browser that opens a URL as a page gets indented JSON by default.
- Once tokens are required, a request without one returns 401, and one without permission returns 403.
- An unsupported method returns 405 with \`Allow\`. A cross-site write from a browser returns 403.
- Errors are \`application/problem+json\` with a stable \`code\`. After a 503 with a \`code\`, nothing was changed. A 503 without one comes from a proxy, and the write may have been applied.

</details>`;

/** The OpenAPI document. Generated clients name their classes after its tags and their methods after its operation ids. */
export function makeDocument(app: INestApplication): OpenAPIObject {
  const base = new DocumentBuilder()
    .setOpenAPIVersion('3.1.0')
    .setTitle('raftdb')
    .setDescription(description)
    .setVersion(programVersion)
    .setLicense('MIT', 'https://opensource.org/license/mit')
    .addServer('/', 'This node')
    .addTag('keys', 'Reads, writes, transactions and watches.')
    .addTag('locks', 'Distributed locks with fencing tokens.')
    .addTag('leases', 'Expire keys and locks unless a client keeps them alive.')
    .addTag('schemas', 'JSON Schemas that the values of keys must satisfy.')
    .addTag('usage', 'What each folder takes, and limits for prefixes.')
    .addTag('discovery', 'Registered instances, for other programs.')
    .addTag('cluster', 'Membership, status, backup and recovery.')
    .addTag('tokens', 'Authentication and permissions.')
    .addTag('health', 'Probes and metrics.')
    .addBearerAuth(
      {
        type: 'http',
        scheme: 'bearer',
        bearerFormat: 'ID.SECRET',
        description:
          'A token from `POST /token`, a JWT that one is bound to, or `root.` followed by the secret in the root token file.',
      },
      'token',
    )
    .addSecurityRequirements('token')
    // A cluster need not require tokens.
    .addSecurityRequirements({})
    .build();
  const document = SwaggerModule.createDocument(app, base, { operationIdFactory: (_controller, method) => method });
  Object.values(document.paths).forEach(completeOperations);
  return { ...document, components: { ...document.components, schemas: namedSchemas() } };
}

/** The order in which people fill them in. */
const parameterLocations = ['path', 'query', 'header'];

function completeOperations(path: OpenAPIObject['paths'][string]): void {
  for (const operation of [path.get, path.head, path.put, path.post, path.patch, path.delete]) {
    operation?.parameters?.sort((left, right) => locationRank(left) - locationRank(right)).forEach(widenInteger);
    if (operation !== undefined && !JSON.stringify(operation.responses).includes('UNAUTHENTICATED')) {
      operation.security = [];
    }
  }
  // A response to HEAD has no body, not even for an error.
  for (const response of Object.values(path.head?.responses ?? {})) {
    if (response !== undefined && 'content' in response) {
      delete response.content;
    }
  }
}

function locationRank(parameter: object): number {
  return 'in' in parameter ? parameterLocations.indexOf(String(parameter.in)) : -1;
}

/** Generators give an integer 32 bits unless it has a format. `namedSchemas` does the same for bodies. */
function widenInteger(parameter: ParameterObject | ReferenceObject): void {
  const schema = 'schema' in parameter ? parameter.schema : undefined;
  if (
    schema !== undefined &&
    'type' in schema &&
    schema.type === 'integer' &&
    (schema.maximum ?? Infinity) >= 2 ** 31
  ) {
    schema.format = 'int64';
  }
}

/** A script, because the explorer's path can have a proxy's prefix and a trailing slash. */
const consoleLink = String.raw`document.body.prepend(Object.assign(document.createElement('a'), {
  textContent: 'Open the console',
  href: location.origin + location.pathname.replace(/docs(\/|\/index\.html)?$/, 'ui/'),
  className: 'console-link',
}));`;

/** Serves the explorer at `/docs` and the document at `/docs/openapi.json`; both work without a leader. */
export function setUpExplorer(app: INestApplication, { ui }: Settings): void {
  SwaggerModule.setup('docs', app, () => makeDocument(app), {
    jsonDocumentUrl: 'docs/openapi.json',
    yamlDocumentUrl: 'docs/openapi.yaml',
    customSiteTitle: 'raftdb',
    customCss: explorerStyles + foldStyles,
    customJsStr: `window.indentJson = ${indentJson.toString()};${ui ? consoleLink : ''}`,
    swaggerOptions: {
      plugins: [showBodiesAsSent, resolveOnePath, foldDetails],
      requestInterceptor: pollWatches,
      tryItOutEnabled: true,
      defaultModelsExpandDepth: 0,
    },
  });
}
