/*
 * Whatever the page holds belongs to one owner: a name with its permissions. The views are mounted anew for each owner, so
 * their own state needs no care. State that outlives a view must be in a `sessionMap`.
 */
import type { TokenInfo } from 'raftdb-client';
import { hrefOf, parseRoute } from '../lib/route.js';
import { store, stored } from './tab-storage.js';

const maps: Map<string, unknown>[] = [];

/** Also stored, because the address of the page outlives a reload and a visit to a provider. */
let owner = stored('owner');
let handovers = 0;

/** Is emptied when the owner changes. */
export function sessionMap<Value>(): Map<string, Value> {
  const map = new Map<string, Value>();
  maps.push(map);
  return map;
}

/** Drops what another owner has left. @returns A number that stays the same for as long as the owner does. */
export function handOver(identity: TokenInfo | null): number {
  if (owner !== null && owner !== ownerOf(identity)) {
    forgetOwner();
  }
  updateOwner(identity);
  return handovers;
}

/** For new rules of the same token. */
export function updateOwner(identity: TokenInfo | null): void {
  owner = ownerOf(identity);
  store('owner', owner);
}

export function forgetOwner(): void {
  for (const map of maps) {
    map.clear();
  }
  const { view } = parseRoute(location.hash);
  history.replaceState(null, '', view === null ? '#/' : hrefOf(view));
  owner = null;
  store('owner', null);
  handovers += 1;
}

/** As the history names its authors. */
export function nameOf({ identity, name }: TokenInfo): string {
  return identity ?? name;
}

function ownerOf(identity: TokenInfo | null): string {
  return JSON.stringify(identity && [nameOf(identity), identity.rules]);
}
