import type { ComponentChildren, VNode } from 'preact';
import { describeError } from '../lib/errors.js';
import { visibleText } from '../lib/visible-text.js';
import type { PollState } from '../session/use-poll.js';
import { Icon } from './icon.js';
import type { IconName } from './icon.js';

export type Tone = 'good' | 'warning' | 'critical' | 'neutral';

interface Message {
  readonly title: string;
  readonly children?: ComponentChildren;
}

export function Notice({ tone, title, children }: Message & { readonly tone: Tone }): VNode {
  return (
    <div class={`notice ${tone}`} role={tone === 'critical' ? 'alert' : 'status'}>
      <Icon name={tone} />
      <div>
        <strong>{title}</strong>
        <div>{children}</div>
      </div>
    </div>
  );
}

export function ErrorNotice({
  error,
  children,
}: {
  readonly error: Error | undefined;
  readonly children?: ComponentChildren;
}): VNode | null {
  if (error === undefined) {
    return null;
  }
  const { title, detail } = describeError(error);
  return (
    <Notice tone="critical" title={visibleText(title)}>
      {visibleText(detail)} {children}
    </Notice>
  );
}

export function Empty({ icon, title, children }: Message & { readonly icon: IconName }): VNode {
  return (
    <div class="empty">
      <Icon name={icon} />
      <strong>{title}</strong>
      <p>{children}</p>
    </div>
  );
}

interface LoadedProps<Data> {
  readonly poll: PollState<Data>;
  readonly children: (data: Data) => ComponentChildren;
}

/** Renders the data of a poll, and says so if they are missing or outdated. */
export function Loaded<Data>({ poll: { data, error }, children }: LoadedProps<Data>): VNode {
  return (
    <>
      <ErrorNotice error={error}>{data !== undefined && 'What is shown may be out of date.'}</ErrorNotice>
      {data === undefined ? error === undefined && <p class="empty">Loading…</p> : children(data)}
    </>
  );
}
