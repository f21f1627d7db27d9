import { createContext } from 'preact';
import type { ComponentChildren, VNode } from 'preact';
import { useContext, useLayoutEffect, useState } from 'preact/hooks';

type RenderDialog = (close: () => void) => VNode;

const OpenContext = createContext<((dialog: RenderDialog) => void) | null>(null);

interface HostProps {
  /** The dialog closes when this changes. */
  readonly page: unknown;
  readonly children: ComponentChildren;
}

/** Shows the dialogs of the rows of a live table. A dialog keeps the props that it was opened with, and outlives its row. */
export function DialogHost({ page, children }: HostProps): VNode {
  const [dialog, setDialog] = useState<VNode | null>(null);
  useLayoutEffect(() => {
    setDialog(null);
  }, [page]);
  const open = (render: RenderDialog): void => {
    setDialog(
      render(() => {
        setDialog(null);
      }),
    );
  };
  return (
    <>
      <OpenContext.Provider value={open}>{children}</OpenContext.Provider>
      {dialog}
    </>
  );
}

interface RowButtonProps {
  readonly class?: string;
  readonly dialog: RenderDialog;
  readonly children: ComponentChildren;
}

/** Opens a dialog in the enclosing {@link DialogHost}. */
export function RowButton({ dialog, class: classes = 'link', children }: RowButtonProps): VNode {
  const open = useContext(OpenContext);
  if (open === null) {
    throw new Error('a row button is rendered within a dialog host');
  }
  return (
    <button
      type="button"
      class={classes}
      onClick={() => {
        open(dialog);
      }}
    >
      {children}
    </button>
  );
}
