import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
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

interface ErrorProps {
  readonly error: Error | undefined;
  readonly children?: ComponentChildren;
}

/** For the error of a poll. It never scrolls, because it recurs while the user is elsewhere on the page. */
export function ErrorNotice({ error, children }: ErrorProps): VNode | null {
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

/** For the error of something that the user has asked for. */
export function ActionError(props: ErrorProps): VNode | undefined {
  return (
    props.error && (
      <Outcome of={props.error}>
        <ErrorNotice {...props} />
      </Outcome>
    )
  );
}

/** Scrolls into the window whenever `of` changes, so that no action seems to have had no effect. */
export function Outcome({ of, children }: { readonly of: unknown; readonly children: ComponentChildren }): VNode {
  const element = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    element.current?.scrollIntoView({ block: 'nearest' });
  }, [of]);
  return (
    <div ref={element} class="outcome stack">
      {children}
    </div>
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
