import { createContext } from 'preact';
import type { ComponentChildren, VNode } from 'preact';
import { useContext, useState } from 'preact/hooks';
import { Icon } from '../ui/icon.js';
import type { Visibility } from './concealment.js';

interface Parent {
  readonly children: ComponentChildren;
}

const RevealContext = createContext<{
  readonly visibility: Visibility;
  readonly isRevealed: boolean;
  readonly toggle?: () => void;
}>({ visibility: 'unknown', isRevealed: false });

const reasons = {
  concealed: 'A schema for this key marks it as a secret with writeOnly.',
  unknown: 'The schemas could not be read, so it may be a secret.',
};

/** Surrounds everything about one key. Revealing applies to all of it, until it is unmounted. */
export function RevealScope({ visibility, children }: Parent & { readonly visibility: Visibility }): VNode {
  const [isRevealed, setRevealed] = useState(false);
  const toggle = (): void => {
    setRevealed(!isRevealed);
  };
  return <RevealContext.Provider value={{ visibility, isRevealed, toggle }}>{children}</RevealContext.Provider>;
}

/** Keeps its children out of the page while the key's value is concealed. */
export function Concealable({ children }: Parent): ComponentChildren {
  const { visibility, isRevealed, toggle } = useContext(RevealContext);
  return visibility === 'visible' || isRevealed ? (
    children
  ) : (
    <div class="concealed row">
      <Icon name="concealed" />
      <div class="grow">
        <strong>The value is concealed</strong>
        <p class="muted">{reasons[visibility]}</p>
      </div>
      <button type="button" onClick={toggle}>
        Reveal
      </button>
    </div>
  );
}

export function ConcealButton(): ComponentChildren {
  const { visibility, isRevealed, toggle } = useContext(RevealContext);
  return (
    visibility !== 'visible' &&
    isRevealed && (
      <button type="button" class="link" onClick={toggle}>
        Conceal
      </button>
    )
  );
}

/** Takes the place of a preview in a table. */
export function ConcealedPreview(): VNode {
  return <span class="badge neutral">concealed</span>;
}
