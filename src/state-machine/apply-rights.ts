import type { Actor, CommandEnvelope } from './commands/commands.js';
import { joinNeeds, needsOf } from './commands/needs.js';
import { rootTokenId, tokensMax } from './commands/rights.js';
import { credentialsLevel } from './commands/levels.js';
import type { Need, RightsCommand, Token } from './commands/rights.js';
import type { ResultOf } from './commands/result-handlers.js';
import type { CommandResult } from './commands/results.js';
import { fromOrderedForm } from './keyspace/records/key-order.js';
import type { TokenTable } from './auth/token-table.js';
import { RuleIndex } from './auth/rule-index.js';
import type { StoreState } from './state/store-state.js';

/** Why somebody may not do what he asks for. `need`: the first thing that his token does not allow. */
export type AccessRefusal = Extract<CommandResult, { kind: 'unauthenticated' | 'forbidden' }>;

type Parts = Pick<StoreState, 'rights' | 'leases' | 'lastTimeMs'>;

/**
 * Why a command is refused for want of rights; null: it is not. Tokens themselves always need an admin; everything else is
 * allowed to all until tokens are required.
 */
export function commandRefusal(state: StoreState, envelope: CommandEnvelope): AccessRefusal | null {
  const { required } = state.rights;
  if (!required && envelope.command.kind !== 'rights') {
    return null;
  }
  const needs = needsOf(envelope);
  return needs === null
    ? null
    : accessRefusal(state, envelope.actor, joinNeeds(needs, leasedKeyNeeds(state, envelope)));
}

/** Whoever ends a lease deletes its keys. Tokens of one name can have other rules. */
function leasedKeyNeeds({ keys }: StoreState, { command }: CommandEnvelope): readonly Need[] {
  return command.kind === 'lease' && command.step === 'revoke'
    ? [...keys.lifetimes.withLease(command.id)].map((form) => ({ access: 'write', key: fromOrderedForm(form) }))
    : [];
}

/** Why the owner of a token may not do what takes all of `needs`; null: he may. Without a token nothing is allowed. */
export function accessRefusal(
  { rights, leases, lastTimeMs }: Parts,
  actor: Actor | undefined,
  needs: Iterable<Need>,
): AccessRefusal | null {
  const token = actor && rights.findActor(actor.tokenId);
  if (token === undefined) {
    return { kind: 'unauthenticated' };
  }
  const isOwned = (need: Need): boolean =>
    'lease' in need && mayUse(leases.find(need.lease, lastTimeMs)?.owner ?? '', token.name);
  const rules = RuleIndex.of(token.rules);
  for (const need of needs) {
    if (!rules.allows(need) && !isOwned(need)) {
      return { kind: 'forbidden', need };
    }
  }
  return null;
}

/** Whether a client with a token of this name may use a lease. One from before there were tokens is free to all. */
export function mayUse(owner: string, tokenName: string): boolean {
  return owner === '' || owner === tokenName;
}

/** Applies one change of tokens and rights. The store has no revision for them. */
export function applyRights(state: StoreState, command: RightsCommand): ResultOf<RightsCommand> {
  const { rights } = state;
  switch (command.step) {
    case 'root':
      return setRoot(state, command);
    case 'create':
      return create(state, command.token);
    case 'change':
    case 'remove':
      return changeToken(state, command);
    case 'require':
      return command.required && !rights.hasRoot
        ? refused('noRoot')
        : changed(state, rights.requiring(command.required));
    case 'expire':
      return expire(state, command.nowMs);
  }
}

function changeToken(
  state: StoreState,
  command: Extract<RightsCommand, { step: 'change' | 'remove' }>,
): ResultOf<RightsCommand> {
  const { rights } = state;
  const token = rights.find(command.id);
  if (token === undefined || command.id === rootTokenId) {
    return refused(token === undefined ? 'unknown' : 'root');
  }
  const isChange = command.step === 'change';
  return changed(state, isChange ? rights.with({ ...token, rules: command.rules }) : rights.without(command.id));
}

function setRoot(
  state: StoreState,
  { digest, replaces }: Extract<RightsCommand, { step: 'root' }>,
): ResultOf<RightsCommand> {
  const { rights } = state;
  if (rights.hasRoot && !replaces) {
    return { kind: 'noted' };
  }
  const root: Token = { id: rootTokenId, name: rootTokenId, digest, rules: [{ access: 'admin' }], endsMs: null };
  // Whoever gives a new cluster its root token wants no open door. Clients of an older one have no tokens yet.
  const isNew = !rights.hasRoot && state.revision === 0;
  return changed(state, rights.with(root).requiring(rights.required || isNew));
}

function create(state: StoreState, token: Token): ResultOf<RightsCommand> {
  const { rights } = state;
  if (rights.size >= tokensMax) {
    return refused('full');
  }
  return rights.find(token.id) === undefined ? changed(state, rights.with(token)) : refused('taken');
}

function expire(state: StoreState, nowMs: number): ResultOf<RightsCommand> {
  const { rights } = state;
  return changed(
    state,
    rights.longEnded(nowMs).reduce((rest, { id }) => rest.without(id), rights),
  );
}

function changed(state: StoreState, rights: TokenTable): ResultOf<RightsCommand> {
  state.rights = rights;
  // Unlike `noted`, the result `written` is remembered for retries.
  const isRemembered = state.requestKey !== '' && state.level >= credentialsLevel;
  return isRemembered ? { kind: 'written', revision: state.revision } : { kind: 'noted' };
}

function refused(reason: Extract<CommandResult, { kind: 'rightsRefused' }>['reason']): ResultOf<RightsCommand> {
  return { kind: 'rightsRefused', reason };
}
