import { Argument } from 'commander';
import type { Command } from 'commander';
import type {
  CreatedToken,
  TokenBinding,
  TokenInfo,
  TokenList,
  TokenRule,
} from '../../../../src/shared/protocol/tokens.js';
import type { RaftdbClient } from '../../../client/src/index.js';
import { withClient } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { ruleText, tokenTable } from '../output/token-table.js';
import { addRuleOptions, rulesOf } from '../token-rules.js';
import type { RuleFlags } from '../token-rules.js';

interface CreateFlags extends RuleFlags {
  readonly ttl?: string;
  readonly issuer?: string;
  readonly subject?: string;
  readonly group?: string;
}

export function addTokenCommands(program: Command): void {
  const token = program.command('token').description('manage tokens and their permissions');
  token
    .command('list', { isDefault: true })
    .alias('ls')
    .description('list the tokens')
    .action(
      withClient(async ({ client, output }) => {
        const { tokens } = await client.request<TokenList>('GET', '/token');
        await output.result(tokens, () => tokenTable(tokens));
      }),
    );
  addRuleOptions(
    token.command('create <name>').description('create a token and print it; its secret is shown only once'),
  )
    .option('--ttl <time>', 'time to live, such as 90d')
    .option('--issuer <name>', 'in place of a secret, accept JWTs of this issuer with --subject or --group')
    .option('--subject <subject>', 'the subject of those JWTs')
    .option('--group <group>', 'a group in those JWTs')
    .action(
      withClient<CreateFlags>(async ({ client, output, options }, name) => {
        const body = { name, rules: await rulesOf(options), ttl: options.ttl, binding: bindingOf(options) };
        const made = await client.request<CreatedToken>('POST', '/token', {
          body,
          idempotencyKey: crypto.randomUUID(),
        });
        await output.result(made, () => made.token || made.id);
      }),
    );
  addRuleOptions(token.command('allow <id>').description('replace the permissions of a token')).action(
    withClient<RuleFlags>(async ({ client, output, options }, given = '') => {
      const id = idOf(given);
      const rules = await rulesOf(options, () => storedRules(client, id));
      const changed = await client.request<TokenInfo>('PATCH', `/token/${id}`, { body: { rules } });
      await output.result(changed, () => `Permissions of ${id}: ${rules.map(ruleText).join(', ')}`);
    }),
  );
  token
    .command('revoke <id>')
    .aliases(['delete', 'rm'])
    .description('revoke a token; the subject of a bound one stays locked out')
    .option('--unbind', 'also remove the binding of a subject, after which its groups apply')
    .action(
      withClient<{ readonly unbind?: true }>(async ({ client, output, options }, given = '') => {
        const id = idOf(given);
        const ended = await client.request('DELETE', `/token/${id}${options.unbind ? '?unbind=true' : ''}`);
        await output.result(ended, () => `Revoked ${id}${options.unbind ? ', and removed its binding' : ''}`);
      }),
    );
  token
    .command('show')
    .description('show the permissions of the current token')
    .action(
      withClient(async ({ client, output }) => {
        const own = await client.request<TokenInfo>('GET', '/token/self');
        await output.result(own, () => `${own.name}: ${own.rules.map(ruleText).join(', ')}`);
      }),
    );
  token
    .command('require')
    .addArgument(new Argument('[answer]').choices(['yes', 'no']).default('yes'))
    .description('enable authentication, or disable it with `no`')
    .action(
      withClient(async ({ client, output }, answer) => {
        const required = answer === 'yes';
        const rights = await client.request('PUT', '/rights', { body: { required } });
        await output.result(rights, () => (required ? 'Tokens are required.' : 'Tokens are not required.'));
      }),
    );
}

async function storedRules(client: RaftdbClient, id: string): Promise<readonly TokenRule[]> {
  const { tokens } = await client.request<TokenList>('GET', '/token');
  return tokens.find((each) => each.id === id)?.rules ?? [];
}

function bindingOf({ issuer, subject, group }: CreateFlags): TokenBinding | undefined {
  if ((issuer ?? subject ?? group) === undefined) {
    return undefined;
  }
  if (issuer === undefined || (subject === undefined) === (group === undefined)) {
    throw new CommandFailure('Specify --issuer with either --subject or --group.', exitCodes.wrongUse);
  }
  return subject === undefined ? { issuer, group: group ?? '' } : { issuer, subject };
}

/** The id in `ID` or `ID.SECRET`. A secret is neither sent nor printed; a bare one has at least 32 characters. */
function idOf(given: string): string {
  const [id = ''] = given.trim().split('.');
  if (!/^[\w-]{1,31}$/.test(id)) {
    throw new CommandFailure('That is not a token id. `raftctl token list` shows the ids.', exitCodes.notFound);
  }
  return id;
}
