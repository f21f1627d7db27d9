import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { SignInProvider } from 'raftdb-client';

/** A button for each provider in the node's settings. @param run - Shows the error of an action. */
export function ProviderButtons({ run }: { readonly run: (action: () => Promise<void>) => void }): VNode {
  const [providers, setProviders] = useState<readonly SignInProvider[]>([]);
  useEffect(() => {
    // Without the list, a token can still be pasted.
    fetch('providers', { cache: 'no-store' })
      .then((response) => (response.ok ? (response.json() as Promise<SignInProvider[]>) : []))
      .then(setProviders, () => undefined);
  }, []);
  const start = (provider: SignInProvider) => (): void => {
    run(async () => (await import('../session/openid.js')).startSignIn(provider));
  };
  return (
    <>
      {providers.map((provider) => (
        <button key={provider.name} type="button" class="primary" onClick={start(provider)}>
          Sign in with {provider.name}
        </button>
      ))}
    </>
  );
}
