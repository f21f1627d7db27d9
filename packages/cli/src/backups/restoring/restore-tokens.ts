import { byPrecedence, isUnexpired, tokenInfo } from '../../../../../src/shared/protocol/stored-tokens.js';
import type { StoredToken } from '../../../../../src/shared/protocol/stored-tokens.js';
import type { TokenBinding, TokenList } from '../../../../../src/shared/protocol/tokens.js';
import { rootTokenId } from '../../../../../src/backup-format/backup-file.js';
import { isOfSubject, isRevoked } from '../../../../../src/shared/rules/revoked-token.js';
import { hasCode } from '../../../../client/src/index.js';
import { messageOf } from '../../../../client/src/message-of.js';
import type { Context } from '../../command.js';
import { CommandFailure, exitCodes } from '../../exit-codes.js';
import { counted } from '../../output/output.js';
import { tokenTable } from '../../output/token-table.js';

export interface TokenPlan {
  readonly missing: readonly StoredToken[];
  readonly skipped: readonly { readonly id: string; readonly name: string; readonly why: string }[];
}

/** The usual reason in a second run, which would otherwise print a line for every token. */
const alreadyExists = 'its id exists';

/** Compares the tokens of a backup with those of the cluster, and shows the result. */
export async function planTokens(
  { client, output }: Context<unknown>,
  saved: readonly StoredToken[],
): Promise<TokenPlan> {
  const { tokens: existing } = await client.request<TokenList>('GET', '/token?level=consistent');
  const ids = new Set(existing.map(({ id }) => id));
  if (!ids.has(rootTokenId)) {
    throw new CommandFailure(
      'This cluster cannot have tokens, because it has no root token. Start its nodes with --root-token-file and --token-mode. Nothing was changed.',
      exitCodes.refused,
    );
  }
  // Tokens of one backup can share a binding, and an interrupted run may have created only the first.
  const savedIds = new Set(saved.map(({ id }) => id));
  const bindings = new Set(
    existing.filter(({ id }) => !savedIds.has(id)).map(({ binding }) => binding && bindingKey(binding)),
  );
  const reasonToSkip = ({ id, endsMs, binding }: StoredToken): string | null => {
    if (ids.has(id)) {
      return alreadyExists;
    }
    // Without its expired or revoked token, a subject would get that of its group.
    if (!isUnexpired({ endsMs }) && !isOfSubject({ binding })) {
      return 'it has expired';
    }
    return binding !== undefined && bindings.has(bindingKey(binding)) ? 'another token has its binding' : null;
  };
  // In any other order, a subject that is locked out would get its group's permissions meanwhile.
  const decided = saved.toSorted(byPrecedence).map((token) => ({ token, why: reasonToSkip(token) }));
  const missing = decided.filter(({ why }) => why === null).map(({ token }) => token);
  const skipped = decided.flatMap(({ token: { id, name }, why }) => (why === null ? [] : [{ id, name, why }]));
  for (const { id, name, why } of skipped.filter((token) => token.why !== alreadyExists)) {
    output.note(`Skipping the token ${name} (${id}): ${why}.`);
  }
  if (missing.length > 0) {
    output.note(
      await tokenTable(missing.map((token) => ({ ...tokenInfo(token), ...(isRevoked(token) && { revoked: true }) }))),
    );
    output.note('These tokens come back, even if they were revoked after the backup.');
  }
  return { missing, skipped };
}

function bindingKey(binding: TokenBinding): string {
  return JSON.stringify(
    'subject' in binding ? [binding.issuer, 'subject', binding.subject] : [binding.issuer, 'group', binding.group],
  );
}

/** Call it only once the whole backup is verified. */
export async function createTokens(
  { client, output, interruption }: Context<unknown>,
  tokens: readonly StoredToken[],
): Promise<void> {
  const signal = interruption();
  for (const [done, token] of tokens.entries()) {
    const { id, ...fields } = tokenInfo(token);
    try {
      await client.request('PUT', `/token/${id}`, { body: { ...fields, digest: token.digest }, signal });
    } catch (error) {
      // A concurrent run has created it.
      if (!hasCode(error, 'CONFLICT')) {
        // Unlike the error, a note is also printed after Ctrl-C.
        output.note('To continue without replacing the keys, run the command again with --tokens-only.');
        const progress = `Only ${done} of ${counted(tokens.length, 'token')} are known to be restored.`;
        throw new CommandFailure(`${progress} The next one failed: ${messageOf(error)}`, exitCodes.unclear);
      }
    }
  }
}
