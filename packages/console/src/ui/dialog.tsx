import type { ComponentChildren, VNode } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { draftMap } from '../session/unsaved.js';
import { ActionError } from './notice.js';
import { useAction } from './use-action.js';
import type { Action } from './use-action.js';

export interface Closable {
  readonly onClose: () => void;
}

interface DialogProps extends Closable {
  readonly title: string;
  readonly isWide?: boolean;
  /** It has input that is costly to type again, so Escape asks first, and so does leaving the page. */
  readonly isDirty?: boolean;
  /** Without it the dialog only informs. */
  readonly submit?: {
    readonly label: string;
    readonly isDestructive?: boolean;
    readonly isDisabled?: boolean;
    /** The dialog can be closed while this runs. Otherwise it stays, so that no outcome goes unseen. */
    readonly isCancellable?: boolean;
    readonly run: () => Promise<void> | void;
    /** Offers a way out below an error. */
    readonly remedy?: (action: Action) => VNode;
  };
  readonly children: ComponentChildren;
}

const dirtyDialogs = draftMap<true>();

/** A modal form. The browser traps the focus, and returns it on closing. */
export function Dialog({ title, isWide = false, isDirty = false, submit, onClose, children }: DialogProps): VNode {
  const element = useRef<HTMLDialogElement>(null);
  const titleId = useId();
  const action = useAction();
  const { isBusy, error, run } = action;
  const mustStay = isBusy && submit?.isCancellable !== true;
  const show = (): void => element.current?.showModal();
  useLayoutEffect(() => {
    const dialog = element.current;
    show();
    return () => dialog?.close();
  }, []);
  useLayoutEffect(() => {
    if (isDirty) {
      dirtyDialogs.set(titleId, true);
    }
    return () => dirtyDialogs.delete(titleId);
  }, [isDirty]);
  const onCancel = (event: Event): void => {
    // A file input also fires `cancel`, when its chooser is dismissed.
    if (event.target !== event.currentTarget) {
      return;
    }
    // A repeated Escape cannot be prevented, so `show` then opens the dialog again.
    if ((mustStay && event.cancelable) || (isDirty && !confirm('Discard what you have entered?'))) {
      event.preventDefault();
    } else {
      onClose();
    }
  };
  const onSubmit = (event: Event): void => {
    event.preventDefault();
    run(() => submit?.run());
  };
  return (
    <dialog ref={element} class={isWide ? 'wide' : ''} aria-labelledby={titleId} onCancel={onCancel} onClose={show}>
      <form class="stack" onSubmit={onSubmit}>
        <h2 id={titleId}>{title}</h2>
        {children}
        <ActionError error={error}>{submit?.remedy?.(action)}</ActionError>
        <div class="row end">
          <button type="button" disabled={mustStay} onClick={onClose}>
            {submit ? 'Cancel' : 'Close'}
          </button>
          {submit && (
            <button
              class={submit.isDestructive ? 'primary danger' : 'primary'}
              disabled={submit.isDisabled}
              aria-disabled={isBusy}
            >
              {submit.label}
              {isBusy && '…'}
            </button>
          )}
        </div>
      </form>
    </dialog>
  );
}

interface DialogButtonProps {
  readonly class?: string;
  readonly disabled?: boolean;
  readonly dialog: (close: () => void) => VNode;
  readonly children: ComponentChildren;
}

export function DialogButton({ dialog, ...button }: DialogButtonProps): VNode {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button
        type="button"
        {...button}
        onClick={() => {
          setOpen(true);
        }}
      />
      {isOpen &&
        dialog(() => {
          setOpen(false);
        })}
    </>
  );
}
