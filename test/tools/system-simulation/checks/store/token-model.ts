import type { Actor, CommandEnvelope, CommandResult, Rule } from '../../../../../src/state-machine/index.js';

/** Derives the rules of the programs' tokens from one log. */
export class TokenModel {
  private readonly rulesById = new Map<string, readonly Rule[]>();
  /** A retry has the same result as its first attempt, but no effect. */
  private readonly idempotencyKeys = new Set<string>();

  apply({ command, idempotency }: CommandEnvelope, { kind }: CommandResult): void {
    const isRetry = idempotency !== null && this.idempotencyKeys.has(idempotency.key);
    if (command.kind !== 'rights' || (kind !== 'noted' && kind !== 'written') || isRetry) {
      return;
    }
    if (idempotency !== null) {
      this.idempotencyKeys.add(idempotency.key);
    }
    if (command.step === 'create') {
      this.rulesById.set(command.token.id, command.token.rules);
    } else if (command.step === 'change') {
      this.rulesById.set(command.id, command.rules);
    }
  }

  mayWrite(actor: Actor | undefined, key: string): boolean {
    const allows = (rule: Rule): boolean => rule.access === 'write' && 'prefix' in rule && key.startsWith(rule.prefix);
    return this.rulesById.get(actor?.tokenId ?? '')?.some(allows) ?? true;
  }
}
