import type { ComponentChildren, VNode } from 'preact';
import { formatDuration } from '../lib/format.js';

/** A bar beside a figure, which it only illustrates. */
export function Meter({ part }: { readonly part: number }): VNode {
  return (
    <span class="meter">
      <span style={{ width: `${Math.round(100 * Math.min(1, Math.max(0, part)))}%` }} />
    </span>
  );
}

export function Remaining({ remainingMs, ttlMs }: { readonly remainingMs: number; readonly ttlMs: number }): VNode {
  return (
    <span class="remaining">
      {formatDuration(remainingMs)} <span class="muted">of {formatDuration(ttlMs)}</span>
      <Meter part={remainingMs / ttlMs} />
    </span>
  );
}

export function Facts({ facts }: { readonly facts: Readonly<Record<string, ComponentChildren>> }): VNode {
  return (
    <dl class="facts">
      {Object.entries(facts).map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}
