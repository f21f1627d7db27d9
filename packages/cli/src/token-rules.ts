import type { Command } from 'commander';
import type { TokenRule } from '../../../src/shared/protocol/tokens.js';
import { whyRuleIsDoubtful } from '../../../src/shared/rules/open-prefix.js';
import { CommandFailure, exitCodes } from './exit-codes.js';
import { collect } from './input.js';

export interface RuleFlags {
  readonly read?: readonly string[];
  readonly write?: readonly string[];
  readonly literal?: boolean;
  readonly readAll?: boolean;
  readonly writeAll?: boolean;
  readonly admin?: boolean;
}

interface PrefixRule {
  readonly access: 'read' | 'write';
  readonly prefix: string;
}

export function addRuleOptions(command: Command): Command {
  return command
    .option('--read <prefix>', 'allow reading keys with this prefix, such as app/; can be repeated', collect)
    .option('--write <prefix>', 'allow reading and writing keys with this prefix; can be repeated', collect)
    .option('--literal', 'accept a prefix such as shop, which includes shop-admin/, or one that contains *')
    .option('--read-all', 'allow reading all keys')
    .option('--write-all', 'allow reading and writing all keys')
    .option('--admin', 'allow everything');
}

/**
 * The rules that the flags ask for.
 *
 * @param storedRules - Returns the rules that the token has now. It may keep those, whatever their prefixes are.
 * @throws CommandFailure if there is no rule, or a new one probably covers other keys than were meant.
 */
export async function rulesOf(
  flags: RuleFlags,
  storedRules?: () => Promise<readonly TokenRule[]>,
): Promise<readonly TokenRule[]> {
  const given = (['read', 'write'] as const).flatMap((access) =>
    (flags[access] ?? []).map((prefix): PrefixRule => ({ access, prefix })),
  );
  let stored: readonly TokenRule[] | undefined;
  for (const rule of given) {
    const refusal = refusalOf(rule, flags);
    if (refusal !== null && !isKept(rule, (stored ??= (await storedRules?.()) ?? []))) {
      throw new CommandFailure(refusal, exitCodes.wrongUse);
    }
  }
  const rules: TokenRule[] = [
    ...given,
    ...(flags.readAll === true ? [{ access: 'read', prefix: '' } as const] : []),
    ...(flags.writeAll === true ? [{ access: 'write', prefix: '' } as const] : []),
    ...(flags.admin === true ? [{ access: 'admin' } as const] : []),
  ];
  if (rules.length === 0) {
    const message = 'Specify at least one permission: --read app/, --write app/ or --admin.';
    throw new CommandFailure(message, exitCodes.wrongUse);
  }
  return rules;
}

/** `--literal` does not accept the empty prefix, which is what an unset variable becomes. */
function refusalOf({ access, prefix }: PrefixRule, { literal }: RuleFlags): string | null {
  if (prefix === '') {
    return `The prefix of --${access} is empty. Name one, such as app/, or use --${access}-all for all keys.`;
  }
  const reason = literal === true ? null : whyRuleIsDoubtful(prefix);
  return reason === null ? null : `${reason}, or add --literal.`;
}

function isKept({ access, prefix }: PrefixRule, stored: readonly TokenRule[]): boolean {
  return stored.some((rule) => 'prefix' in rule && rule.prefix === prefix && [access, 'write'].includes(rule.access));
}
