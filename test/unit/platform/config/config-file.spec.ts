import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { readCommandLine } from '../../../../src/platform/config/reading/command-line.js';
import type { Environment } from '../../../../src/platform/config/reading/read-variables.js';

const folder = mkdtempSync(join(tmpdir(), 'raftdb-config-'));
const file = join(folder, 'node.env');
const postgres = 'RAFTDB_STORAGE=postgres\nRAFTDB_POSTGRES_URL=postgres://me@127.0.0.1/db\n';

afterAll(() => {
  rmSync(folder, { recursive: true });
});

function read(
  content: string | Buffer,
  args: readonly string[] = [],
  env: Environment = {},
): ReturnType<typeof readCommandLine> {
  writeFileSync(file, content);
  return readCommandLine([...args, '--config', file], env);
}

/** The refusal or the notes, with FILE for the path. */
async function messages(reading: ReturnType<typeof readCommandLine>): Promise<string> {
  const outcome = await reading;
  const notes = 'notes' in outcome ? outcome.notes.map(({ level, text }) => `${level}: ${text}`) : [];
  return (outcome.kind === 'exit' ? `${outcome.exitCode} ${outcome.output}` : notes.join('\n')).replaceAll(
    file,
    'FILE',
  );
}

describe('a configuration file', () => {
  const clean = 'RAFTDB_ID=one\nRAFTDB_DATA_DIR=/données/my data\nRAFTDB_TICK_MS=5\n';

  it.each<[string, string | Buffer]>([
    ['nothing special', clean],
    ['a BOM', `\ufeff${clean}`],
    ['a BOM on each line, as after cat', clean.replaceAll('RAFTDB', '\ufeffRAFTDB')],
    ['CRLF', clean.replaceAll('\n', '\r\n')],
    ['CR', clean.replaceAll('\n', '\r')],
    ['no final newline', clean.trim()],
    ['UTF-16LE', Buffer.from(`\ufeff${clean}`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\ufeff${clean}`, 'utf16le').swap16()],
    ['double quotes', clean.replace(/=(.*)/g, '="$1" # a "comment"')],
    ['single quotes', clean.replace(/=(.*)/g, "='$1' # it's one")],
    ['export and spaces', clean.replace(/(.*)=(.*)/g, '\texport  $1 = $2 \n')],
    ['comments', `# RAFTDB_ID="two\n${clean.replaceAll('\n', ' # was RAFTDB_ID=two\n')}`],
    ['every line twice', clean + clean],
    ['variables of others', `KEY="a\nb"\nCOLOR=#fff\n__proto__=1\nRAFTDB_ENDPOINTS=a:1\n${clean}`],
  ])('is read with %s', async (_, content) => {
    expect(await read(content)).toMatchObject({ settings: { id: 'one', dataDir: '/données/my data', tickMs: 5 } });
  });

  it.each([
    ['UTF-16 without a BOM', Buffer.from('RAFTDB_ID=one\n', 'utf16le')],
    ['a comment in Latin-1', Buffer.concat([Buffer.from('# café\n', 'latin1'), Buffer.from(clean)])],
  ])('is refused with %s, with the cause and the remedy', async (_, content) => {
    expect(await messages(read(content))).toMatch(
      /^2 raftd: FILE is not text in UTF-8.*byte order mark: save it as UTF-8/,
    );
  });

  it('yields to the environment, which yields to flags', async () => {
    const reading = read(clean, ['-id', 'flag'], { RAFTDB_ID: 'variable', RAFTDB_TICK_MS: '7' });
    expect(await reading).toMatchObject({ settings: { id: 'flag', tickMs: 7, dataDir: '/données/my data' } });
    expect(await messages(reading)).toContain('RAFTDB_TICK_MS in FILE:3 is overridden by the environment');
  });

  it('overrides an earlier file, and can be named by a variable', async () => {
    const settings = { id: 'two', dataDir: join(process.cwd(), '.raftdb/single') };
    expect(await read('RAFTDB_ID=two', ['-config=start.env'], { RAFTDB_CONFIG: 'missing' })).toMatchObject({
      settings,
    });
    const later = { settings: { dataDir: '/données/my data' } };
    expect(await read(clean, ['-config', 'start.env'])).toMatchObject(later);
    expect(await readCommandLine([], { RAFTDB_CONFIG: file })).toMatchObject(later);
  });

  it.each([
    ['restore', 'backup'],
    ['recover', '--keep=one=a:1'],
  ])('applies to %s', async (kind, argument) => {
    expect(await read(clean, [kind, argument])).toMatchObject({ kind, settings: { id: 'one', tickMs: 5 } });
  });

  it.each([
    ["'a#b $HOME \\n\"'", 'a#b $HOME \\n"'],
    ['"it\'s #1"', "it's #1"],
    ['pa$$w${HOME}rd==', 'pa$$w${HOME}rd=='],
    ["'ends\\'", 'ends\\'],
  ])('keeps the password %s', async (written, postgresPassword) => {
    const content = `${postgres}RAFTDB_POSTGRES_PASSWORD=${written}\nRAFTDB_ID='one'`;
    expect(await read(content)).toMatchObject({ settings: { postgresPassword, id: 'one' } });
  });

  it('passes on the OTEL variables that the environment lacks, and no others', async () => {
    const content = `${postgres}OTEL_SERVICE_NAME=a\nOTEL_EXPORTER_OTLP_HEADERS="key=b c"\nNODE_OPTIONS=x`;
    const before = { ...process.env };
    const { environment } = await read(content, [], { OTEL_SERVICE_NAME: 'b' });
    expect(environment).toEqual({ OTEL_EXPORTER_OTLP_HEADERS: 'key=b c' });
    expect({ ...process.env }).toEqual(before);
  });

  it.each([
    ['RAFTDB_TICK_MS=1s', /RAFTDB_TICK_MS in FILE:3 takes .*write 1000/],
    ['KEY="a\nb"\nRAFTDB_TICK_MS=', /RAFTDB_TICK_MS in FILE:5 takes .*leave it out/],
    ['RAFTDB_POSTGRES_PASWORD=hunter2', /in FILE:3 is not a setting; did you mean RAFTDB_POSTGRES_PASSWORD/],
    ['RAFTDB_POSTGRES_URL=postgres://me:hunter2@a/b', /different values in FILE:2 and FILE:3/],
    ['RAFTDB_LEARNER=true', /add --join \(see RAFTDB_LEARNER in FILE:3\)/],
    ['RAFTDB_LEARNER=true\nJOIN=a:1', /JOIN in FILE:4 is not read.*did you mean RAFTDB_JOIN/],
    ['RAFTDB_POSTGRES_PASSWORD hunter2', /FILE:3 is neither NAME=value/],
    ['RAFTDB_POSTGRES_PASSWORD=\n"hunter2"', /FILE:4 is neither NAME=value/],
    ['RAFTDB_POSTGRES_PASSWORD=hunter2#1', /FILE:3 has an ambiguous #/],
    ['RAFTDB_POSTGRES_PASSWORD="hunter2\\$"', /FILE:3 has an ambiguous backslash/],
    ['RAFTDB_POSTGRES_PASSWORD="hunter2', /FILE:3 has an unclosed quote/],
    ['RAFTDB_POSTGRES_PASSWORD=hunter2é', /FILE is not text in UTF-8/],
    ['RAFTDB_ID="a\nRAFTDB_POSTGRES_PASSWORD=hunter2"', /FILE:3 has an unclosed quote/],
    ['OTHER="a\nRAFTDB_POSTGRES_PASSWORD=hunter2"', /FILE:3 has an unclosed quote/],
    ['RAFTDB_ID=a RAFTDB_POSTGRES_PASSWORD=hunter2', /FILE:3 has another variable/],
    ['RAFTDB_ROOT_TOKEN_FILE=hunter2', /FILE:3 takes the path .*no such file/],
    ['RAFTDB_CONFIG=other', /FILE:3 cannot include/],
    ['R\0A\0', /FILE is not text/],
  ])('is refused for %j, with its line and without the secret', async (line, expected) => {
    const refusal = await messages(read(Buffer.from(postgres + line, 'latin1')));
    expect(refusal).toMatch(/^2 raftd: .*\n$/);
    expect(refusal).toMatch(expected);
    expect(refusal).not.toContain('hunter2');
  });

  it.each([
    ['raftdb_log_level=debug', /did you mean RAFTDB_LOG_LEVEL/],
    ['RAFDB_LOG_LEVEL=debug', /did you mean RAFTDB_LOG_LEVEL/],
    ['log-level: debug', /did you mean RAFTDB_LOG_LEVEL/],
    ['PGSSLMODE=require', /warn: PGSSLMODE in FILE:3 is not read/],
    ['aHVudGVyMg==', /warn: the variable in FILE:3 is not read/],
  ])('causes a warning for %s', async (line, expected) => {
    expect(await messages(read(postgres + line))).toMatch(expected);
  });

  it.each([
    [['--config', join(folder, 'missing')], /^2 .*missing cannot be read \(ENOENT\)/],
    [['--config', folder], /^2 .*is not a file/],
    [['--config', '-id', 'a'], /^2 .*--config needs a value/],
    [['--confg', 'a'], /^2 .*did you mean --config/],
    [['--config', 'missing', '--help'], /^0 Usage/],
  ])('is checked as an argument (%#)', async (args, expected) => {
    expect(await messages(readCommandLine(args, {}))).toMatch(expected);
  });

  it('has an example that works as it is, and with every line enabled', async () => {
    const example = readFileSync('.env.example', 'utf8');
    const token = join(folder, 'token');
    writeFileSync(token, 'a'.repeat(32));
    const enabled = example.replace(/^# (?=\w+=)/gm, '').replace('=root-token', `=${token}`);
    expect(await messages(read(example))).toBe('info: settings are read from FILE');
    expect(await messages(read(enabled))).toBe('info: settings are read from FILE');
  });
});
