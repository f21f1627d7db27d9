/** What Swagger UI hands to a plugin, as far as it is used here. */
interface ExplorerSystem {
  readonly React: {
    readonly createElement: (component: unknown, properties: object | null, ...children: unknown[]) => unknown;
  };
  readonly getComponent: (name: string, isContainer: boolean) => unknown;
}

interface BodyProperties {
  readonly content: unknown;
  readonly contentType: string;
}

declare const indentJson: (text: string) => string;

/**
 * A plugin of Swagger UI that shows JSON as it was sent. The explorer itself parses an answer and writes it anew, which changes numbers that
 * JavaScript does not hold.
 *
 * The browser runs the text of this function: it uses nothing from outside but `indentJson`, which the page has too.
 */
export function showBodiesAsSent(): object {
  return {
    wrapComponents: {
      // A method: the bundler would have an arrow function named by a helper that the browser lacks.
      responseBody(original: unknown, { React, getComponent }: ExplorerSystem) {
        return (properties: BodyProperties) => {
          const { content, contentType } = properties;
          if (typeof content !== 'string' || !/json/i.test(contentType)) {
            return React.createElement(original, properties);
          }
          const options = { language: 'json', downloadable: true, canCopy: true, fileName: 'response.json' };
          return React.createElement(
            'div',
            null,
            React.createElement('h5', null, 'Response body'),
            React.createElement(getComponent('HighlightCode', true), options, indentJson(content)),
          );
        };
      },
    },
  };
}

type Document = Readonly<{ paths: Readonly<Record<string, unknown>> }>;

interface ResolvingSystem {
  readonly fn: { resolveSubtree: (document: Document, location: readonly string[], options: object) => unknown };
}

/**
 * A plugin of Swagger UI that hides the other paths from the resolver when an operation is opened. For OpenAPI 3.1 the resolver
 * converts its whole input each time, which freezes the page for seconds. No `$ref` may point into `paths`.
 */
export function resolveOnePath(): object {
  return {
    afterLoad({ fn }: ResolvingSystem) {
      const original = fn.resolveSubtree;
      Object.assign(fn, {
        resolveSubtree(document: Document, location: readonly string[], options: object) {
          const [section, path = ''] = location;
          const paths = section === 'paths' ? { [path]: document.paths[path] } : {};
          return original({ ...document, paths }, location, options);
        },
      });
    },
  };
}

/** Turns a streamed watch into a long poll, because the explorer shows a response only once it has ended. The browser runs its text. */
export function pollWatches(request: { readonly url: string }): object {
  const url = new URL(request.url, 'http://relative');
  const isStream = url.searchParams.get('wait') === null && /^(?!.*\/(?:key|lock)\/).*\/watch$/.test(url.pathname);
  return isStream ? Object.assign(request, { url: `${request.url}${url.search === '' ? '?' : '&'}wait=10s` }) : request;
}
