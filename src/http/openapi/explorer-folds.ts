/** A list or a map of Immutable.js, in which Swagger UI keeps the document. */
interface Collection {
  readonly size: number;
  readonly getIn: (path: readonly string[]) => unknown;
  readonly filter: (isKept: (item: Collection) => boolean) => Collection;
}

interface SectionProperties {
  readonly parameters: Collection;
  readonly responses: Collection;
  readonly pathMethod: readonly string[];
}

interface Folded {
  readonly label: string;
  /** The number of hidden items. */
  readonly count: number;
  readonly shown: Partial<SectionProperties>;
}

/** What Swagger UI hands to a plugin, as far as it is used here. */
interface FoldingSystem {
  readonly React: {
    readonly createElement: (component: unknown, properties: object | null, ...children: unknown[]) => unknown;
    readonly useState: (initial: boolean) => readonly [boolean, (next: boolean) => void];
  };
  readonly specSelectors: {
    readonly parameterWithMetaByIdentity: (pathMethod: readonly string[], parameter: Collection) => Collection;
  };
}

/**
 * A plugin of Swagger UI that folds the optional parameters and the documented responses of an operation, so that Execute and its result
 * are on the first screen. A parameter with a value always stays visible, because it is sent.
 *
 * The browser runs the text of this function, so it uses nothing from outside. Its functions are methods or anonymous: the bundler would
 * name others by a helper that the browser lacks.
 */
export function foldDetails(): object {
  const sections = {
    parameters({ parameters, pathMethod }: SectionProperties, { specSelectors }: FoldingSystem): Folded {
      const kept = parameters.filter((parameter) => {
        const value = specSelectors.parameterWithMetaByIdentity(pathMethod, parameter).getIn(['value']);
        const isMain = parameter.getIn(['required']) === true || parameter.getIn(['name']) === 'prefix';
        return isMain || Boolean(value) || parameter.getIn(['schema', 'example']) !== undefined;
      });
      return { label: 'optional parameters', count: parameters.size - kept.size, shown: { parameters: kept } };
    },
    // Only the styles hide them, because an empty list would hide the live response too.
    responses({ responses }: SectionProperties): Folded {
      return { label: 'documented responses', count: responses.size, shown: {} };
    },
  };
  const wrappers = (['parameters', 'responses'] as const).map((name) => [
    name,
    (original: unknown, system: FoldingSystem) => (properties: SectionProperties) => {
      const { createElement, useState } = system.React;
      const [isOpen, setOpen] = useState(false);
      const { label, count, shown } = sections[name](properties, system);
      const button = { className: 'btn fold', 'aria-expanded': isOpen, onClick: setOpen.bind(null, !isOpen) };
      return createElement(
        'div',
        { className: isOpen || count === 0 ? 'foldable' : 'foldable folded' },
        count > 0 && createElement('button', button, `${isOpen ? 'Hide' : 'Show'} ${label} (${count})`),
        createElement(original, isOpen ? properties : { ...properties, ...shown }),
      );
    },
  ]);
  return { wrapComponents: Object.fromEntries(wrappers) as object };
}

/** The styles of {@link foldDetails}. */
export const foldStyles = `
.swagger-ui .foldable { position: relative }
.swagger-ui .btn.fold { position: absolute; z-index: 1; top: 12px; left: 130px; border: 0; box-shadow: none }
.swagger-ui .folded .parameters-container > .opblock-description-wrapper,
.swagger-ui .folded .responses-inner > .responses-table,
.swagger-ui .folded .responses-inner > div > h4 { display: none }
@media (width < 700px) {
  .swagger-ui .btn.fold { top: 46px; left: 0; padding-inline: 20px }
  .swagger-ui .fold + div > .opblock-section-header { min-height: 80px; padding-bottom: 38px }
}
.swagger-ui textarea { min-height: 120px }`;
