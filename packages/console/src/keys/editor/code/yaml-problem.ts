import { parseAllDocuments } from 'yaml';
import { placeOf } from '../../../lib/lines.js';
import { visibleText } from '../../../lib/visible-text.js';

/** The parser runs in the page's thread, and its check for duplicate keys takes quadratic time. */
const checkedLengthMax = 128 * 1024;

/** The first error in a text, with its place. Longer texts are not checked. */
export function yamlProblem(text: string): string | undefined {
  if (text.length > checkedLengthMax) {
    return undefined;
  }
  const [error] = parseAllDocuments(text, { prettyErrors: false }).flatMap(({ errors }) => errors);
  return error && `At ${placeOf(text, error.pos[0])}: ${visibleText(error.message.slice(0, 200))}.`;
}
