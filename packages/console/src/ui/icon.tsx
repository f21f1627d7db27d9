import type { VNode } from 'preact';

const circle = 'M12 3a9 9 0 1 0 0 18a9 9 0 0 0 0-18';

const paths = {
  cluster: 'M4 4h16v6H4zM4 14h16v6H4zM8 7h.01M8 17h.01',
  keys: 'M3 5h6l2 3h10v11H3z',
  schemas: 'M9 4H6v6l-3 2l3 2v6h3M15 4h3v6l3 2l-3 2v6h-3',
  jobs: 'M4 6h16v14H4zM4 10h16M8 3v4M16 3v4',
  locks: 'M5 11h14v9H5zM8 11V8a4 4 0 0 1 8 0v3',
  leases: `${circle}M12 7v5l3 2`,
  tokens: 'M12 3l8 3v6c0 4-3 7-8 9c-5-2-8-5-8-9V6z',
  value: 'M6 3h8l4 4v14H6zM10 12h4M10 16h4',
  concealed: 'M2 12c5-9 15-9 20 0c-5 9-15 9-20 0M12 9a3 3 0 1 0 0 6a3 3 0 0 0 0-6M4 4l16 16',
  good: `${circle}M8 12l3 3l5-6`,
  warning: 'M12 4l9 16H3zM12 10v4M12 17h.01',
  critical: `${circle}M9 9l6 6M15 9l-6 6`,
  neutral: `${circle}M12 11v5M12 8h.01`,
  right: 'M10 7l5 5l-5 5',
  down: 'M7 10l5 5l5-5',
  up: 'M7 14l5-5l5 5',
  add: 'M12 5v14M5 12h14',
  download: 'M12 4v11M7 11l5 5l5-5M5 20h14',
  transfer: 'M4 8h15l-4-4M20 16H5l4 4',
} as const;

export type IconName = keyof typeof paths;

export function Icon({ name }: { readonly name: IconName }): VNode {
  return (
    <svg class={`icon icon-${name}`} viewBox="0 0 24 24" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}
