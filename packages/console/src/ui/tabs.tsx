import type { ComponentChildren, VNode } from 'preact';

interface TabsProps {
  readonly label: string;
  /** The addresses by their titles. */
  readonly tabs: Readonly<Record<string, string>>;
  readonly current: string;
  /** The actions beside the tabs. */
  readonly children: ComponentChildren;
}

export function Tabs({ label, tabs, current, children }: TabsProps): VNode {
  return (
    <div class="tabs">
      <nav class="grow" aria-label={label}>
        {Object.entries(tabs).map(([title, href]) => (
          <a key={title} href={href} aria-current={title === current}>
            {title}
          </a>
        ))}
      </nav>
      <div class="row actions">{children}</div>
    </div>
  );
}
