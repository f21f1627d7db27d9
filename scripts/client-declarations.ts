import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';

export type Declaration =
  | ts.ClassDeclaration
  | ts.FunctionDeclaration
  | ts.InterfaceDeclaration
  | ts.TypeAliasDeclaration
  | ts.VariableStatement;

export type Member = ts.ClassElement | ts.TypeElement;

const parsedFiles = new Map<string, ts.SourceFile>();

/** The declarations that a module exports, in its order. They are found by syntax alone, which is fast. */
export function exportsOf(path: string): Declaration[] {
  const file = parse(path);
  return file.statements.flatMap((statement) => {
    if (ts.isExportDeclaration(statement)) {
      return namesBoundBy(statement).map((name) => resolve(file, name));
    }
    return isDeclaration(statement) && hasModifier(statement, ts.SyntaxKind.ExportKeyword) ? [statement] : [];
  });
}

/** The public members of a class or interface, followed by those that it inherits. */
export function membersOf(declaration: Declaration): Member[] {
  if (!ts.isClassDeclaration(declaration) && !ts.isInterfaceDeclaration(declaration)) {
    return [];
  }
  const own: readonly Member[] = declaration.members;
  const inherited = (declaration.heritageClauses ?? [])
    .filter(({ token }) => token === ts.SyntaxKind.ExtendsKeyword)
    .flatMap(({ types }) => types.flatMap(inheritedFrom))
    .filter((member) => !own.some((other) => nameOf(other) === nameOf(member)));
  return [...own.filter(isPublic), ...inherited];
}

export function nameOf(node: Declaration | Member): string {
  const name = ts.isVariableStatement(node) ? node.declarationList.declarations[0]?.name : node.name;
  return name?.getText() ?? 'constructor';
}

/** The TSDoc comment as written. The compiler's own parser would take a decorator in an example for a tag. */
export function commentOf(node: ts.Node): string {
  const { text } = node.getSourceFile();
  const comments = (ts.getLeadingCommentRanges(text, node.pos) ?? []).map(({ pos, end }) => text.slice(pos, end));
  const comment = comments.findLast((candidate) => candidate.startsWith('/**')) ?? '';
  return comment
    .slice('/**'.length, -'*/'.length)
    .replace(/^ *\* ?/gm, '')
    .trim();
}

/** The declaration without its body and without the modifiers that do not concern a caller. */
export function signatureOf(node: Declaration | Member): string {
  const body = 'body' in node ? (node.body as ts.Node | undefined) : undefined;
  const initializer = ts.isPropertyDeclaration(node) ? node.initializer : undefined;
  return node
    .getSourceFile()
    .text.slice(node.getStart(), (body ?? initializer)?.getStart() ?? node.end)
    .replace(/\b(export|async|override|readonly(?= \w+\??:)) /g, '')
    .replace(/^\*/, '')
    .replace(/^get (\w+)\(\)/, '$1')
    .replace(/\bthis: new .*\n\s*/, '')
    .replace(/\{[^{}]*\.\.\.options \}:/, 'options:')
    .replace(/(options|\{ ttl \}): ([^=\n]+) = \{\}/, 'options?: $2')
    .replace(/[\s;=]+$/, '');
}

function parse(path: string): ts.SourceFile {
  const file =
    parsedFiles.get(path) ?? ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest, true);
  parsedFiles.set(path, file);
  return file;
}

function resolve(file: ts.SourceFile, name: string): Declaration {
  const declaration = find(file, name);
  if (declaration === undefined) {
    throw new Error(`${file.fileName} has no declaration of ${name}.`);
  }
  return declaration;
}

/** Follows relative imports. Globals and the names of other packages are not found. */
function find(file: ts.SourceFile, name: string): Declaration | undefined {
  for (const statement of file.statements) {
    if (isDeclaration(statement) && nameOf(statement) === name) {
      return statement;
    }
    const isBinding = ts.isImportDeclaration(statement) || ts.isExportDeclaration(statement);
    if (isBinding && namesBoundBy(statement).includes(name)) {
      const { text } = statement.moduleSpecifier as ts.StringLiteral;
      const path = join(dirname(file.fileName), text.replace(/\.js$/, '.ts'));
      return text.startsWith('.') ? find(parse(path), name) : undefined;
    }
  }
  return undefined;
}

function namesBoundBy(statement: ts.ImportDeclaration | ts.ExportDeclaration): string[] {
  const clause = ts.isImportDeclaration(statement) ? statement.importClause?.namedBindings : statement.exportClause;
  return clause !== undefined && 'elements' in clause ? clause.elements.map(({ name }) => name.text) : [];
}

/** The members of a base type, which may be narrowed by `Pick` or `Omit`. */
function inheritedFrom(base: ts.ExpressionWithTypeArguments): Member[] {
  const name = base.expression.getText();
  if (name !== 'Pick' && name !== 'Omit') {
    const declaration = find(base.getSourceFile(), name);
    const members = declaration === undefined ? [] : membersOf(declaration);
    return members.filter((member) => !ts.isConstructorDeclaration(member));
  }
  const [type = '', keys = ''] = (base.typeArguments ?? []).map((argument) => argument.getText());
  return membersOf(resolve(base.getSourceFile(), type.replace(/<.*/s, ''))).filter(
    (member) => keys.includes(`'${nameOf(member)}'`) === (name === 'Pick'),
  );
}

function isDeclaration(node: ts.Node): node is Declaration {
  return (
    ts.isClassDeclaration(node) ||
    ts.isFunctionDeclaration(node) ||
    ts.isInterfaceDeclaration(node) ||
    ts.isTypeAliasDeclaration(node) ||
    ts.isVariableStatement(node)
  );
}

function isPublic(member: Member): boolean {
  return !(
    hasModifier(member, ts.SyntaxKind.PrivateKeyword) ||
    hasModifier(member, ts.SyntaxKind.ProtectedKeyword) ||
    nameOf(member).startsWith('#') ||
    commentOf(member).includes('@internal')
  );
}

function hasModifier(node: ts.Node, kind: ts.SyntaxKind): boolean {
  return ts.canHaveModifiers(node) && (ts.getModifiers(node) ?? []).some((modifier) => modifier.kind === kind);
}
