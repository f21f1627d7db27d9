import { useState } from 'preact/hooks';
import { asError } from '../lib/errors.js';

export interface Action {
  readonly isBusy: boolean;
  readonly error: Error | undefined;
  /** Does nothing while earlier work is under way. */
  readonly run: (work: () => Promise<void> | void) => void;
}

/** The state of something that the user has asked for. */
export function useAction(): Action {
  const [isBusy, setBusy] = useState(false);
  const [error, setError] = useState<Error | undefined>(undefined);
  const perform = async (work: () => Promise<void> | void): Promise<void> => {
    if (isBusy) {
      return;
    }
    setBusy(true);
    setError(undefined);
    try {
      await work();
    } catch (thrown) {
      setError(asError(thrown));
    } finally {
      setBusy(false);
    }
  };
  return { isBusy, error, run: (work) => void perform(work) };
}
