import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { hasCode } from 'raftdb-client';
import { Poller } from '../lib/poller.js';
import type { PollerOptions } from '../lib/poller.js';
import { useSession } from './session.js';

export interface PollState<Data> {
  /** The last result. It outlives an error, unless the permission to read it is gone. */
  readonly data?: Data | undefined;
  readonly error?: Error;
  /** The last load succeeded, and polling has not paused since. */
  readonly isCurrent: boolean;
}

export interface Poll<Data> extends PollState<Data> {
  readonly refresh: () => Promise<void>;
}

/**
 * Repeats a read while the tab is visible and the token is valid.
 *
 * @param subject - What is being read. When it changes, the data of the former subject are dropped.
 * @param intervalMs - Null: reads once.
 */
export function usePoll<Data>(
  load: (signal: AbortSignal, previous: Data | undefined) => Promise<Data>,
  subject: readonly unknown[],
  intervalMs: number | null,
  { isCostly }: Pick<PollerOptions<Data>, 'isCostly'> = {},
): Poll<Data> {
  const { client, isExpired } = useSession();
  const [, setRendered] = useState<PollState<Data>>();
  const slot = useMemo((): { state: PollState<Data> } => ({ state: { isCurrent: false } }), subject);
  const latestLoad = useRef(load);
  latestLoad.current = load;
  const active = useRef<Poller<Data> | null>(null);

  useEffect(() => {
    const update = (state: PollState<Data>): void => {
      slot.state = state;
      setRendered(state);
    };
    const poller = new Poller<Data>({
      load: (signal) => latestLoad.current(signal, slot.state.data),
      intervalMs,
      isCostly,
      onData: (data) => {
        update({ data, isCurrent: true });
      },
      onError: (error) => {
        update({ data: hasCode(error, 'FORBIDDEN') ? undefined : slot.state.data, error, isCurrent: false });
      },
    });
    const startOrPause = (): void => {
      active.current = document.hidden || isExpired ? null : poller;
      if (active.current === null) {
        poller.stop();
        update({ data: slot.state.data, isCurrent: false });
      } else {
        void poller.start();
      }
    };
    startOrPause();
    document.addEventListener('visibilitychange', startOrPause);
    return () => {
      document.removeEventListener('visibilitychange', startOrPause);
      active.current = null;
      poller.stop();
    };
  }, [slot, client, isExpired, intervalMs]);

  return { ...slot.state, refresh: () => active.current?.start() ?? Promise.resolve() };
}
