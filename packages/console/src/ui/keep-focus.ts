/**
 * When the focused element leaves the page, the browser drops the focus, and a screen reader loses its place. This moves it to
 * the heading of the nearest dialog, named section or view that is still there.
 */
export function keepFocus(): void {
  let last: { readonly element: Element; readonly section: Element | null } | null = null;
  addEventListener('focusin', ({ target }) => {
    const element = target as Element;
    last = { element, section: element.closest('section[aria-label]') };
  });
  // A click on plain text takes the focus away on purpose.
  addEventListener('pointerup', () => {
    last = document.activeElement === document.body ? null : last;
  });
  new MutationObserver(() => {
    if (last?.element.isConnected === false && document.activeElement === document.body) {
      const place = last.section?.isConnected ? last.section : document.querySelector('main');
      focusHeading(document.querySelector('dialog[open]') ?? place);
    }
  }).observe(document.body, { childList: true, subtree: true });
}

function focusHeading(place: Element | null): void {
  const target = (place?.querySelector('h1, h2') ?? place) as HTMLElement | null;
  if (target !== null) {
    target.setAttribute('tabindex', target.getAttribute('tabindex') ?? '-1');
    target.focus({ preventScroll: true });
  }
}
