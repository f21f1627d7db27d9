import { validateLockName } from '../../../shared/rules/keys.js';
import type { Fence } from '../../../state-machine/index.js';
import { Problem } from '../../index.js';
import type { ApiRequest } from '../../index.js';

/** The lock under which a write counts; undefined: it needs none. @throws Problem INVALID_PARAMETER, INVALID_KEY. */
export function fenceOf({ query }: Pick<ApiRequest, 'query'>): Fence | undefined {
  const [lock, fence] = [query.text('lock'), query.revision('fence')];
  if (lock === null && fence === null) {
    return undefined;
  }
  if (lock === null || fence === null) {
    throw new Problem('INVALID_PARAMETER', 'lock and fence must be specified together.');
  }
  return { lock: checkedLockName(lock), fence };
}

/** @throws Problem INVALID_KEY. */
export function checkedLockName(name: string): string {
  const check = validateLockName(name);
  if (check.kind === 'invalid') {
    throw new Problem('INVALID_KEY', check.reason);
  }
  return name;
}
