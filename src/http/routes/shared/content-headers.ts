import { JSON_CONTENT_TYPE } from '../../index.js';
import type { HeaderList } from '../../index.js';

/** Values come from clients: a browser must not interpret one as a page. */
export const noSniff: HeaderList = ['x-content-type-options', 'nosniff'];
/** Headers of JSON that holds values. */
export const contentHeaders: HeaderList = ['content-type', JSON_CONTENT_TYPE, ...noSniff];
/** Headers of a plain text. */
export const textHeaders: HeaderList = ['content-type', 'text/plain; charset=utf-8', ...noSniff];
