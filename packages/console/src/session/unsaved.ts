import { sessionMap } from './owner.js';

const maps: Map<string, unknown>[] = [];

/** A place for unsaved edits. They outlive navigation and an expired token, and stay out of storage: values can be secrets. */
export function draftMap<Edit>(): Map<string, Edit> {
  const map = sessionMap<Edit>();
  maps.push(map);
  return map;
}

export function hasDrafts(): boolean {
  return maps.some((map) => map.size > 0);
}

addEventListener('beforeunload', (event) => {
  if (hasDrafts()) {
    event.preventDefault();
  }
});
