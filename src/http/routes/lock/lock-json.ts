import type { LockPage, LockWithQueue } from '../../../shared/protocol/answers.js';
import type { BodyText } from '../../index.js';

/** The body of `GET /lock`. */
export function pageJson({ locks, next, revision }: LockPage<Uint8Array>): BodyText[] {
  return ['{"locks":', ...arrayJson(locks), `,"next":${JSON.stringify(next)},"revision":${revision}}\n`];
}

/** The body of `GET /lock/NAME?waiters=true`. */
export function queueJson({ queue, ...lock }: LockWithQueue<Uint8Array>): BodyText[] {
  return ['{', ...membersJson(lock), ',"queue":', ...arrayJson(queue), '}\n'];
}

interface Valued {
  readonly value: Uint8Array;
}

function arrayJson(items: readonly Valued[]): BodyText[] {
  return ['[', ...items.flatMap((item, index) => [index === 0 ? '{' : ',{', ...membersJson(item), '}']), ']'];
}

/** The value keeps the text that was written. The item must have another member. */
function membersJson({ value, ...others }: Valued): BodyText[] {
  return [`${JSON.stringify(others).slice(1, -1)},"value":`, value];
}
