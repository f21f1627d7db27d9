/** Allows the pages of all sites. */
export const EVERY_SITE = '*';

const SCHEME = /^[a-z][a-z\d+.-]*:\/\//i;

/**
 * Reads origins that are separated by commas, each as browsers send it, or a `*` alone. Undefined if one is written otherwise: it would
 * equal no `Origin` of any browser.
 */
export function parseOrigins(text: string): readonly string[] | undefined {
  const origins = text.split(',').map((origin) => origin.trim());
  return text.trim() === EVERY_SITE || origins.every((origin) => originOf(origin) === origin) ? origins : undefined;
}

/** What keeps the first wrong origin from being one, to follow "it has". Null if nothing is known to be wrong. */
export function faultOfOrigins(text: string): string | null {
  const origins = partsOf(text);
  const wrong = origins.find((origin) => originOf(origin) !== origin);
  if (wrong === undefined) {
    return null;
  }
  if (wrong === EVERY_SITE) {
    return 'a "*" together with other origins, but it must be used alone';
  }
  if (wrong.includes('*')) {
    return 'a wildcard, but each origin must be listed';
  }
  if (wrong === 'null') {
    return '"null", which browsers send for files and sandboxed pages, and only "*" allows those';
  }
  if (!SCHEME.test(wrong)) {
    return 'no scheme';
  }
  const origin = originOf(wrong);
  if (origin === null) {
    return 'something other than an origin';
  }
  if (/[/?#]/.test(wrong.replace(SCHEME, ''))) {
    return 'a path or a trailing slash';
  }
  return origin === wrong.toLowerCase() ? 'upper case letters' : 'a port or characters that browsers normalize';
}

/** The texts of people as origins: `App.example.com/page` is `https://app.example.com`. Empty if one is not clear. */
export function cleanOrigins(text: string): string {
  const origins = partsOf(text).map((part) => originOf(SCHEME.test(part) ? part : `${schemeFor(part)}://${part}`));
  return origins.includes(null) ? '' : origins.join(',');
}

/** People also use spaces, semicolons and line ends. */
function partsOf(text: string): string[] {
  return text.split(/[\s,;]+/).filter((part) => part !== '');
}

/** Sites on the own machine seldom have a certificate. */
function schemeFor(host: string): string {
  return /^(?:localhost|127\.|\[::1\])/i.test(host) ? 'http' : 'https';
}

/** The origin of a web address. Null if the text is none. */
function originOf(text: string): string | null {
  if (!/^https?:\/\/[^*]+$/i.test(text)) {
    return null;
  }
  return URL.parse(text)?.origin ?? null;
}
