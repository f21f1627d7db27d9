import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { Notice } from './notice.js';

export interface Steps {
  /** The signal is aborted when the user stops the work, or when the component goes. */
  readonly run: <Result>(
    work: (signal: AbortSignal, report: (progress: string) => void) => Promise<Result>,
  ) => Promise<Result>;
  /** The last report with a button that stops the work, for as long as it runs. */
  readonly progress: ComponentChildren;
}

/** For work that takes many requests. */
export function useSteps(): Steps {
  const [title, setTitle] = useState<string | null>(null);
  const running = useRef<AbortController>(null);
  const stop = (): void => running.current?.abort(new Error('Stopped at your request'));
  useEffect(() => stop, []);
  return {
    run: async (work) => {
      running.current = new AbortController();
      try {
        return await work(running.current.signal, setTitle);
      } finally {
        setTitle(null);
      }
    },
    progress: title !== null && (
      <Notice tone="neutral" title={title}>
        <button type="button" class="link" onClick={stop}>
          Stop
        </button>
      </Notice>
    ),
  };
}
