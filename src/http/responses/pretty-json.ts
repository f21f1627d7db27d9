import type { FastifyRequest } from 'fastify';
import { decodeText } from '../../shared/lib/bytes.js';
import { HttpResponse, isBodyText } from './http-response.js';

/** Longer bodies, in characters or bytes, are not indented: that would delay all other requests. */
const READABLE_LENGTH_MAX = 1024 * 1024;

const JSON_TYPE = /^application\/(?:problem\+)?json/;

/** Matches `?pretty`, `?pretty=` and `?pretty=true`. */
const PRETTY = /[?&]pretty(?:=(?:true)?)?(?:[&#]|$)/i;

/** Indents a JSON response for a person: with `?pretty`, or if a browser opens the address as a page. */
export function prettyResponse(request: FastifyRequest, response: HttpResponse): HttpResponse {
  const { headers, body } = response;
  if (
    !isForPerson(request) ||
    !headers.some((value) => JSON_TYPE.test(value)) ||
    !isBodyText(body) ||
    body.length > READABLE_LENGTH_MAX
  ) {
    return response;
  }
  const text = typeof body === 'string' ? body : decodeText(body);
  return new HttpResponse(response.status, headers, `${indentJson(text).trimEnd()}\n`);
}

function isForPerson({ url, headers }: FastifyRequest): boolean {
  return headers.accept?.startsWith('text/html') === true || (url.includes('retty') && PRETTY.test(url));
}

/**
 * Puts each member and element of JSON on its own line. Only the white space between tokens changes, so a number of any
 * length keeps its digits. JSON that would get too many lines, or mostly indentation, is returned unchanged.
 *
 * The explorer runs the source of this function in the browser. It must therefore use nothing from outside, and contain
 * no named function, for which the bundler would insert a call to its own helper.
 */
export function indentJson(text: string): string {
  const linesMax = 100_000;
  const lengthMax = text.length + Math.min(8 * text.length + 4096, 1024 * 1024);
  let [indented, depth, lines] = ['', 0, 0];
  for (const [token] of text.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|[{[]\s*[}\]]|[{}[\]:,]|[^\s"{}[\]:,]+/g)) {
    if (token === '}' || token === ']') {
      depth -= 1;
      indented += `\n${'  '.repeat(depth)}${token}`;
    } else if (token.length === 1 && '{[,'.includes(token)) {
      depth += Number(token !== ',');
      lines += 1;
      indented += `${token}\n${'  '.repeat(depth)}`;
    } else if (token === ':') {
      indented += ': ';
    } else {
      // Only an empty array or object can hold white space outside of a string.
      indented += token.startsWith('"') ? token : token.replace(/\s+/, '');
    }
    if (lines > linesMax || indented.length > lengthMax) {
      return text;
    }
  }
  return indented;
}
