import { extname } from 'node:path';
import { negotiate } from '@fastify/accept-negotiator';
import { Controller, Get, Headers, Inject, Param } from '@nestjs/common';
import { ApiExcludeController } from '@nestjs/swagger';
import type { SignInProvider } from '../../../shared/protocol/tokens.js';
import { SETTINGS } from '../../../platform/config/config.module.js';
import type { Settings } from '../../../platform/config/table/settings.js';
import type { Issuer } from '../../../services/jwt/issuer.js';
import { JwtVerifier } from '../../../services/jwt/jwt-verifier.js';
import { HttpResponse, jsonResponse, Problem, RoutePolicy } from '../../index.js';
import type { HeaderList } from '../../index.js';
import { textHeaders } from '../shared/content-headers.js';
import { ConsoleFiles } from './console-files.js';

const PAGE = 'index.html';

/** In order of preference. The build stores a compressed file under its name plus the encoding. */
const encodings = ['br', 'gzip'];

const contentTypes: ReadonlyMap<string, string> = new Map([
  ['.html', 'text/html; charset=utf-8'],
  ['.js', 'text/javascript; charset=utf-8'],
  ['.css', 'text/css; charset=utf-8'],
  ['.svg', 'image/svg+xml'],
  ['.png', 'image/png'],
  ['.txt', 'text/plain; charset=utf-8'],
]);

/** `'self'` admits no stored value as a script or style: values are served as JSON or plain text, with `nosniff`. */
const policyOf = (origins: readonly string[]): string =>
  [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    ["connect-src 'self'", ...origins].join(' '),
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
  ].join('; ');

/** The web console. Its files hold no data and need no token. */
@ApiExcludeController()
@Controller('ui')
export class ConsoleController {
  constructor(
    private readonly files: ConsoleFiles,
    private readonly verifier: JwtVerifier,
    @Inject(SETTINGS) private readonly settings: Settings,
  ) {}

  /** The page's relative URLs need the slash. A relative location keeps the path prefix of a proxy. */
  @Get()
  @RoutePolicy({ isPublic: true })
  addSlash(): HttpResponse {
    this.requireEnabled();
    return new HttpResponse(302, ['location', 'ui/', ...textHeaders], 'The console is at /ui/.\n');
  }

  @Get('providers')
  @RoutePolicy({ isPublic: true })
  async listProviders(): Promise<HttpResponse> {
    this.requireEnabled();
    const { providers } = this;
    await Promise.all(providers.filter(({ keys }) => keys === null).map((issuer) => issuer.refresh()));
    return jsonResponse(providers.map(providerOf));
  }

  @Get('*')
  @RoutePolicy({ isPublic: true })
  async sendFile(@Param('*') path: string, @Headers('accept-encoding') accepted?: string): Promise<HttpResponse> {
    this.requireEnabled();
    const files = await this.files.all();
    if (!files.has(PAGE)) {
      throw new Problem('NOT_FOUND', 'The console is not built. Run "npm run build", then reload this page.');
    }
    const name = path === '' ? PAGE : path;
    const available = encodings.filter((each) => files.has(`${name}.${each}`));
    const encoding = negotiate(accepted?.toLowerCase() ?? '', available);
    const body = files.get(encoding === null ? name : `${name}.${encoding}`);
    const type = contentTypes.get(extname(name));
    if (body === undefined || type === undefined) {
      throw new Problem('NOT_FOUND', 'The console has no such file. Open /ui/, or reload it after an upgrade.');
    }
    return new HttpResponse(200, ['content-type', type, ...fileHeaders(name, encoding, this.providers)], body);
  }

  /** The issuers at which people can sign in. */
  private get providers(): Issuer[] {
    return this.verifier.issuers.filter(({ settings }) => settings.clientId !== undefined);
  }

  private requireEnabled(): void {
    if (!this.settings.ui) {
      throw new Problem('NOT_FOUND', 'The console is disabled on this node. Enable it with --ui or RAFTDB_UI=true.');
    }
  }
}

function providerOf({ settings: { name, clientId = '', scope = 'openid' }, keys }: Issuer): SignInProvider {
  return { name, clientId, scope, metadata: keys?.metadata ?? null };
}

function fileHeaders(name: string, encoding: string | null, providers: readonly Issuer[]): HeaderList {
  // The page exchanges its authorization code there.
  const origins = providers.map(({ settings, keys }) => new URL(keys?.metadata.token_endpoint ?? settings.url).origin);
  return Object.entries({
    ...(encoding !== null && { 'content-encoding': encoding }),
    vary: 'Accept-Encoding',
    // The name of an asset contains a hash of its contents.
    'cache-control': name.startsWith('assets/') ? 'public, max-age=31536000, immutable' : 'no-cache',
    'content-security-policy': policyOf(origins),
    'x-frame-options': 'DENY',
    'x-content-type-options': 'nosniff',
    // With `no-referrer`, a browser may send `Origin: null`, for which the node refuses writes.
    'referrer-policy': 'same-origin',
  }).flat();
}
