import { fileURLToPath } from 'node:url';
import { format, resolveConfig } from 'prettier';
import ts from 'typescript';
import { commentOf, exportsOf, membersOf, nameOf, signatureOf } from './client-declarations.js';
import type { Declaration, Member } from './client-declarations.js';

/** The types that a user writes or has to interpret, apart from options. Plain responses are left to the editor. */
const describedTypes = new Set([
  ...['AttemptReport', 'BackgroundState', 'BackgroundStatus', 'CopyFailure', 'CopyRequest', 'ErrorCode', 'JobRun'],
  ...['JobWork', 'JsonFormat', 'KeyChange', 'LockName', 'Operation', 'Transaction', 'TransactionCondition'],
  ...['Updater', 'WatchEvent'],
]);

/** These are exported, but users do not call them. */
const omitted = new Set(['FetchTransport', 'TestServerOptions', 'Writer']);

/** The headings whose names alone would have the anchor of another. */
const headings = new Map([
  ['BackgroundStatus', 'BackgroundStatus type'],
  ['heldLock', 'heldLock function'],
]);

const columnsMax = 120;

const introduction = `# API of raftdb-client

<!-- Made from the TSDoc in packages/client/src by \`npm run docs:make\`; change it there. -->

The package's README introduces each feature with an example. This page has the details, which your editor shows too.
Names that end in \`Ms\` are numbers of milliseconds. Pages such as \`docs/reference/retries.md\` are in the raftdb
repository and in the npm package \`raftdb\`.`;

/** The names that have a heading. */
type Names = ReadonlySet<string>;

/** The text of packages/client/API.md, made from the TSDoc of the client's three entry points. */
export async function clientPage(): Promise<string> {
  const main = describedIn('index.ts');
  const isClient = (declaration: Declaration): boolean => nameOf(declaration) === 'RaftdbClient';
  const others = main.filter((declaration) => !isClient(declaration));
  const parts: [title: string, declarations: Declaration[]][] = [
    ['The client', main.filter(isClient)],
    ['Classes and functions', others.filter((declaration) => !isType(declaration))],
    ['Options and types', others.filter(isType)],
    ['raftdb-client/nestjs', describedIn('nestjs/index.ts')],
    ['raftdb-client/testing', describedIn('testing/test-server.ts')],
  ];
  const methods = byName(main.filter(isClient).flatMap(membersOf).filter(ts.isMethodDeclaration));
  const names = new Set([...parts.flatMap(([, declarations]) => declarations), ...methods].map(nameOf));
  const blocks = parts.flatMap(([title, declarations]) => {
    const listed = declarations.some(isClient) ? [...new Set(methods.map(nameOf))] : declarations.map(nameOf);
    return [
      `## ${title}`,
      listed.length > 1 ? wrap(listed.map((name) => linkTo(name, names)).join(', ')) : '',
      ...declarations.flatMap((declaration) =>
        isClient(declaration) ? clientSections(declaration, methods, names) : section(declaration, names),
      ),
    ];
  });
  const text = [introduction, ...blocks].join('\n\n');
  const options = await resolveConfig(import.meta.url);
  return format(text, { ...options, parser: 'markdown' });
}

function describedIn(entry: string): Declaration[] {
  const all = exportsOf(fileURLToPath(new URL(`../packages/client/src/${entry}`, import.meta.url)));
  const described = byName(all).filter((declaration) => {
    const name = nameOf(declaration);
    const isOptions = ts.isInterfaceDeclaration(declaration) && name.endsWith('Options');
    return !omitted.has(name) && (!isType(declaration) || isOptions || describedTypes.has(name));
  });
  return [...described.filter((declaration) => !isType(declaration)), ...described.filter(isType)];
}

function isType(declaration: Declaration): boolean {
  return ts.isInterfaceDeclaration(declaration) || ts.isTypeAliasDeclaration(declaration);
}

function byName<Node extends Declaration | Member>(nodes: readonly Node[]): Node[] {
  return nodes.toSorted((one, other) => nameOf(one).localeCompare(nameOf(other), 'en'));
}

/** Each method of the client has a heading of its own. */
function clientSections(client: Declaration, methods: readonly Member[], names: Names): string[] {
  const constructors = membersOf(client).filter(ts.isConstructorDeclaration);
  const signatures = constructors.map((member) => signatureOf(member).replace('constructor', 'new RaftdbClient'));
  return [
    ...entry(client, signatures, names),
    ...methods
      .filter((method, index) => methods.findIndex((other) => nameOf(other) === nameOf(method)) === index)
      .flatMap((method) => {
        const declared = methods.filter((other) => nameOf(other) === nameOf(method));
        // The last declaration of an overloaded method is its implementation.
        return entry(method, (declared.length > 1 ? declared.slice(0, -1) : declared).map(signatureOf), names);
      }),
  ];
}

function section(declaration: Declaration, names: Names): string[] {
  const hasSignature = ts.isFunctionDeclaration(declaration) || ts.isTypeAliasDeclaration(declaration);
  const head = entry(declaration, hasSignature ? [signatureOf(declaration)] : [], names);
  // Two base interfaces can extend the same one.
  const members = [...new Set(membersOf(declaration))].filter((member) => isListed(member, declaration));
  const ownerOf = (member: Member): string => nameOf(member.parent as Declaration);
  // An inherited option is described once, under the interface that declares it, if that has a heading.
  const owners = [...new Set(members.map(ownerOf))].filter((name) => name !== nameOf(declaration) && names.has(name));
  const items = members.filter((member) => !owners.includes(ownerOf(member))).map((member) => item(member, names));
  const references = owners.map((owner) => {
    const inherited = members.filter((member) => ownerOf(member) === owner).map((member) => `\`${nameOf(member)}\``);
    return wrap(`- ${inherited.join(', ')}: see ${linkTo(owner, names)}.`);
  });
  return [...head, [...items, ...references].join('\n')];
}

/** Users neither construct these classes nor call their lifecycle hooks. The writes of a lock are the client's. */
function isListed(member: Member, declaration: Declaration): boolean {
  const isOverriddenName = nameOf(member) === 'name' && nameOf(declaration).endsWith('Error');
  const isPlumbing = ['constructor', 'onApplicationShutdown'].includes(nameOf(member));
  return !isOverriddenName && !isPlumbing && !omitted.has(nameOf(member.parent as Declaration));
}

function entry(node: Declaration | Member, signatures: readonly string[], names: Names): string[] {
  const name = nameOf(node);
  const code = signatures.map((text) => (ts.isClassElement(node) ? text.replace(/^ {2}/gm, '') : text)).join('\n');
  const prose = proseOf(node, names);
  const types = [...new Set(code.match(/\b[A-Z]\w+/g))].filter(
    (type) => type !== name && names.has(type) && !prose.includes(linkTo(type, names)),
  );
  return [
    `### ${headings.get(name) ?? name}`,
    code === '' ? '' : `\`\`\`ts\n${code}\n\`\`\``,
    wrap(prose),
    types.length === 0 ? '' : wrap(`See ${types.map((type) => linkTo(type, names)).join(', ')}.`),
  ];
}

function item(member: Member, names: Names): string {
  const signature = signatureOf(member)
    .replace(/\s+/g, ' ')
    .replace(/^(\w+\?: .*) \| undefined$/, '$1')
    .replace(/^(\w+\?: )\((\(.*)\)$/, '$1$2')
    .replace(/\( (.*), \)/, '($1)');
  const prose = proseOf(member, names).replace(/\n(?=.)/g, '\n  ');
  return wrap(`- \`${signature}\`${prose === '' ? '' : `: ${prose}`}`);
}

/** A comment as Markdown, with one line for each paragraph or list item. */
function proseOf(node: ts.Node, names: Names): string {
  const convert = (text: string): string =>
    text
      .replace(/(?<=\S)\n(?!\n|- |@|$) */g, ' ')
      .replace(/\s*@param (\w+) - /g, '\n\nParameter `$1`: ')
      .replace(/\s*@returns (\w)/g, (_tag, letter: string) => `\n\nReturns ${letter.toLowerCase()}`)
      .replace(/\s*@throws RaftdbError (?=`)/g, '\n\nFails with ')
      .replace(/\s*@throws (\w+)/g, '\n\nThrows `$1`')
      .replace(/\{@link (?:RaftdbClient\.)?(\w+)\}/g, (_tag, name: string) => linkTo(name, names));
  return outsideCode(commentOf(node), convert).trim();
}

function linkTo(name: string, names: Names): string {
  const anchor = (headings.get(name) ?? name).toLowerCase().replaceAll(' ', '-');
  return names.has(name) ? `[\`${name}\`](#${anchor})` : `\`${name}\``;
}

/** Breaks long lines, but never within a link or a code span. */
function wrap(markdown: string): string {
  const wrapLine = (line: string): string => {
    const margin = /^ *(- )?/.exec(line)?.[0] ?? '';
    const [first = '', ...words] = line.slice(margin.length).match(/(?:`[^`]*`|\S)+/g) ?? [];
    const lines: string[] = [];
    let current = margin + first;
    for (const word of words) {
      const fits = current.length + word.length < columnsMax;
      lines.push(...(fits ? [] : [current]));
      current = fits ? `${current} ${word}` : ' '.repeat(margin.length) + word;
    }
    return [...lines, current].join('\n');
  };
  return outsideCode(markdown, (text) => text.replace(/^.+$/gm, wrapLine));
}

function outsideCode(markdown: string, change: (text: string) => string): string {
  const pieces = markdown.split(/(^```.*?^```)/ms);
  return pieces.map((piece) => (piece.startsWith('```') ? piece : change(piece))).join('');
}
