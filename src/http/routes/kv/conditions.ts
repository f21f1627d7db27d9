import type { IncomingHttpHeaders } from 'node:http';
import type { Precondition } from '../../../services/kv/key.service.js';
import type { Condition } from '../../../state-machine/index.js';
import { HttpProblem, Problem } from '../../index.js';
import type { ApiRequest } from '../../index.js';

const ENTITY_TAG = /(W\/)?"([^"]*)"/g;
const ENTITY_TAGS = /^\s*(?:W\/)?"[^"]*"\s*(?:,\s*(?:W\/)?"[^"]*"\s*)*$/;
const REVISION = /^[1-9]\d{0,15}$/;

/** No key has this revision. Stands for tags that raftdb did not issue. */
const NO_REVISION = 0;

/** The entity tag of a key: its `modRevision`. */
export function entityTag(modRevision: number): string {
  return `"${modRevision}"`;
}

/** The entity tags of one header. */
interface TagList {
  /** Whether it is `*`: any revision. */
  readonly isAny: boolean;
  readonly strong: readonly number[];
  readonly weak: readonly number[];
}

/** `If-Match` and `If-None-Match` of a request (RFC 9110 §13.1); null: absent. */
export class Preconditions implements Precondition {
  private constructor(
    private readonly match: TagList | null,
    private readonly noneMatch: TagList | null,
  ) {}

  /** @throws Problem INVALID_PARAMETER if a header is not a list of entity tags. */
  static ofWrite(headers: IncomingHttpHeaders): Preconditions | null {
    const { 'if-match': match, 'if-none-match': noneMatch } = headers;
    return match === undefined && noneMatch === undefined
      ? null
      : new Preconditions(tagList('If-Match', match), tagList('If-None-Match', noneMatch));
  }

  /** As {@link ofWrite}, but ignores a malformed `If-None-Match`: the client then gets the value again. */
  static ofRead(headers: IncomingHttpHeaders): Preconditions | null {
    const noneMatch = headers['if-none-match'];
    const isUsable = noneMatch === undefined || noneMatch.trim() === '*' || ENTITY_TAGS.test(noneMatch);
    return Preconditions.ofWrite(isUsable ? headers : { ...headers, 'if-none-match': undefined });
  }

  /** The same as one condition of a command; null if there is none. */
  get asCondition(): Condition | null {
    const { match, noneMatch } = this;
    if (match === null) {
      return noneMatch?.isAny === true ? { kind: 'ifNoneMatch' } : null;
    }
    const [only = NO_REVISION, ...others] = [...match.strong, ...match.weak.map(() => NO_REVISION)];
    return noneMatch === null && others.length === 0
      ? { kind: 'ifMatch', modRevision: match.isAny ? null : only }
      : null;
  }

  /** Whether `If-Match` holds. @param modRevision - Of the key; null if it does not exist. */
  matches(modRevision: number | null): boolean {
    const { match } = this;
    // A weak tag never matches here (RFC 9110 §13.1.1).
    return match === null || (modRevision !== null && (match.isAny || match.strong.includes(modRevision)));
  }

  /** Whether `If-None-Match` names the revision, or any. */
  knows(modRevision: number | null): boolean {
    const { noneMatch } = this;
    return (
      noneMatch !== null &&
      modRevision !== null &&
      (noneMatch.isAny || noneMatch.strong.includes(modRevision) || noneMatch.weak.includes(modRevision))
    );
  }

  /** Whether a write may happen to a key of this revision. */
  allows(modRevision: number | null): boolean {
    return this.matches(modRevision) && !this.knows(modRevision);
  }

  /** A condition that holds only at this revision, and never if the preconditions refuse it. */
  conditionAt(modRevision: number | null): Condition {
    if (!this.allows(modRevision)) {
      return { kind: 'ifMatch', modRevision: NO_REVISION };
    }
    return modRevision === null ? { kind: 'ifNoneMatch' } : { kind: 'ifMatch', modRevision };
  }

  /** The problem if they do not hold. @param modRevision - Of the key; null if it does not exist. */
  failure(modRevision: number | null): Problem {
    const problem = conditionFailure(modRevision, this.noneMatch?.isAny === true);
    if (modRevision === null) {
      return problem;
    }
    const tag = entityTag(modRevision);
    const detail =
      this.match?.weak.includes(modRevision) === true
        ? `If-Match never matches a weak tag, and W/${tag} is one: a proxy that compresses responses puts W/ before it. Nothing was changed; send ${tag}.`
        : problem.detail;
    return new HttpProblem('CONDITION_FAILED', detail, ['etag', tag]);
  }
}

/** @param modRevision - Of the key; null if it does not exist. */
export function conditionFailure(modRevision: number | null, mustBeMissing: boolean): Problem {
  if (modRevision === null) {
    return new Problem(
      'CONDITION_FAILED',
      'The key does not exist; nothing was changed. Read it again before retrying.',
    );
  }
  const detail = mustBeMissing
    ? `The key exists, with revision ${modRevision}; nothing was changed.`
    : `The key has revision ${modRevision}; nothing was changed. Read it again before retrying.`;
  return new Problem('CONDITION_FAILED', detail);
}

/**
 * Refuses conditions on a write that has none, instead of ignoring them.
 *
 * @param remedy - What to do instead.
 * @throws Problem INVALID_PARAMETER.
 */
export function refuseCondition(request: ApiRequest, remedy = 'use PUT or DELETE /key/{path}'): void {
  if (request.headers['if-match'] !== undefined || request.headers['if-none-match'] !== undefined) {
    throw new Problem('INVALID_PARAMETER', `This route takes neither If-Match nor If-None-Match: ${remedy}.`);
  }
}

function tagList(name: string, header: string | undefined): TagList | null {
  if (header === undefined) {
    return null;
  }
  if (header.trim() === '*') {
    return { isAny: true, strong: [], weak: [] };
  }
  if (!ENTITY_TAGS.test(header)) {
    throw new Problem('INVALID_PARAMETER', `${name} must be * or quoted entity tags, such as "41".`);
  }
  const tags = [...header.matchAll(ENTITY_TAG)].map(([, weak, tag = '']) => ({
    isWeak: weak !== undefined,
    revision: revisionOf(tag),
  }));
  return {
    isAny: false,
    strong: tags.filter(({ isWeak }) => !isWeak).map(({ revision }) => revision),
    weak: tags.filter(({ isWeak }) => isWeak).map(({ revision }) => revision),
  };
}

function revisionOf(tag: string): number {
  return REVISION.test(tag) && Number.isSafeInteger(Number(tag)) ? Number(tag) : NO_REVISION;
}
