import { Argument } from 'commander';
import type { Command } from 'commander';
import { withClient } from '../command.js';
import { CommandFailure, exitCodes } from '../exit-codes.js';
import { tableOf } from '../output/table.js';

interface Rule {
  readonly access: string;
  readonly prefix?: string;
  readonly key?: string;
}

interface Token {
  readonly id: string;
  readonly name: string;
  readonly rules: readonly Rule[];
  readonly expires?: string | null;
  readonly token?: string;
}

interface RuleFlags {
  readonly read?: readonly string[];
  readonly write?: readonly string[];
  readonly admin?: boolean;
  readonly ttl?: string;
}

export function addTokenCommands(program: Command): void {
  const token = program.command('token').description('who may do what');
  token
    .command('list', { isDefault: true })
    .alias('ls')
    .description('list the tokens')
    .action(
      withClient(async ({ client, output }) => {
        const { tokens } = await client.request<{ readonly tokens: readonly Token[] }>('GET', '/token');
        const rows = tokens.map(({ id, name, rules, expires }) => [id, name, rules.map(textOf).join(', '), expires]);
        await output.result(tokens, () => tableOf(['ID', 'NAME', 'MAY', 'UNTIL'], rows));
      }),
    );
  addRules(token.command('create <name>').description('create a token, and print it: its secret is shown only now'))
    .option('--ttl <time>', 'it ends after this time, such as 90d')
    .action(
      withClient<RuleFlags>(async ({ client, output, options }, name) => {
        const { ttl } = options;
        const body = { name, rules: rulesOf(options), ...(ttl === undefined ? {} : { ttl }) };
        const made = await client.request<Token>('POST', '/token', { body });
        await output.result(made, () => made.token ?? made.id);
      }),
    );
  addRules(token.command('allow <id>').description('replace what a token allows')).action(
    withClient<RuleFlags>(async ({ client, output, options }, given = '') => {
      const id = idOf(given);
      const body = { rules: rulesOf(options) };
      const changed = await client.request<Token>('PATCH', `/token/${id}`, { body });
      await output.result(changed, () => `${id} may now: ${body.rules.map(textOf).join(', ')}`);
    }),
  );
  token
    .command('revoke <id>')
    .aliases(['delete', 'rm'])
    .description('end a token')
    .action(
      withClient(async ({ client, output }, given = '') => {
        const id = idOf(given);
        const ended = await client.request('DELETE', `/token/${id}`);
        await output.result(ended, () => `${id} has ended`);
      }),
    );
  token
    .command('show')
    .description('show what the token of this program allows')
    .action(
      withClient(async ({ client, output }) => {
        const own = await client.request<Token>('GET', '/token/self');
        await output.result(own, () => `${own.name}: ${own.rules.map(textOf).join(', ')}`);
      }),
    );
  token
    .command('require')
    .addArgument(new Argument('[answer]').choices(['yes', 'no']).default('yes'))
    .description('refuse requests without a token, or with `no` let everybody in again')
    .action(
      withClient(async ({ client, output }, answer) => {
        const required = answer === 'yes';
        const rights = await client.request('PUT', '/rights', { body: { required } });
        await output.result(rights, () => (required ? 'Tokens are required.' : 'Everybody is let in.'));
      }),
    );
}

/** The id in `ID` or `ID.SECRET`. A secret is neither sent nor printed; a bare one has at least 32 characters. */
function idOf(given: string): string {
  const [id = ''] = given.trim().split('.');
  if (!/^[\w-]{1,31}$/.test(id)) {
    throw new CommandFailure('That is not the id of a token. `raftctl token list` shows the ids.', exitCodes.notFound);
  }
  return id;
}

function addRules(command: Command): Command {
  const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];
  return command
    .option('--read <prefix>', 'may read keys with this prefix; can be repeated', collect)
    .option('--write <prefix>', 'may also write them; can be repeated', collect)
    .option('--admin', 'may do everything');
}

function rulesOf({ read = [], write = [], admin = false }: RuleFlags): readonly Rule[] {
  const rules = [
    ...read.map((prefix) => ({ access: 'read', prefix })),
    ...write.map((prefix) => ({ access: 'write', prefix })),
    ...(admin ? [{ access: 'admin' }] : []),
  ];
  if (rules.length === 0) {
    throw new CommandFailure('Say what the token allows: --read app/, --write app/ or --admin.', exitCodes.wrongUse);
  }
  return rules;
}

function textOf({ access, prefix, key }: Rule): string {
  return access === 'admin' ? 'everything' : `${access} ${key ?? `${prefix ?? ''}*`}`;
}
