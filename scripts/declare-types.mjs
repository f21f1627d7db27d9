/**
 * Writes dist/index.d.ts: the types of what programs import from the package, in one file that refers to no other. The compiler's own
 * declarations would lead through half of src/ and to packages that are not installed with the bundle.
 *
 *   node scripts/declare-types.mjs
 */
import { writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import ts from 'typescript';

const root = fileURLToPath(new URL('..', import.meta.url));
const entry = join(root, 'src', 'index.ts');
const flags =
  ts.TypeFormatFlags.NoTruncation |
  ts.TypeFormatFlags.InTypeAlias |
  ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope |
  ts.TypeFormatFlags.UseSingleQuotesForStringLiteralType;

const { settingTable } = await import(
  pathToFileURL(join(root, 'build', 'platform', 'config', 'table', 'settings.js')).href
);
const helpOf = new Map(settingTable.map(({ name, help }) => [name, help.replace(/--([a-z][a-z-]*)/g, optionOfFlag)]));

const program = programOfSources();
const checker = program.getTypeChecker();
const source = program.getSourceFile(entry);
const exported = checker.getExportsOfModule(checker.getSymbolAtLocation(source));
const text = exported.map((symbol) => declarationOf(resolved(symbol))).join('\n\n');
if (/\b(any|import\()/.test(text.replace(/\/\*\*.*?\*\//gs, ''))) {
  throw new Error(`the types of src/index.ts need what is not in them:\n${text}`);
}
await writeFile(join(root, 'dist', 'index.d.ts'), `${text}\n`);

/** The sources alone: what packages have for types is not looked at, which would take as long as the whole build. */
function programOfSources() {
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent({ ...config, include: [], files: [entry] }, ts.sys, root);
  options.types = [];
  const host = ts.createCompilerHost(options);
  host.resolveModuleNameLiterals = (names, from) =>
    names.map(({ text: name }) => {
      const resolvedFileName = ts.sys.resolvePath(`${dirname(from)}/${name}`).replace(/\.js$/, '.ts');
      const isSource = name.startsWith('.') && ts.sys.fileExists(resolvedFileName);
      return { resolvedModule: isSource ? { resolvedFileName, extension: '.ts' } : undefined };
    });
  return ts.createProgram([entry], options, host);
}

function resolved(symbol) {
  return symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}

function declarationOf(symbol) {
  const [declaration] = symbol.declarations;
  if (ts.isFunctionDeclaration(declaration)) {
    const [signature] = checker.getTypeOfSymbol(symbol).getCallSignatures();
    const shown = checker.signatureToString(signature, declaration, flags);
    return `${commentOf(declaration)}export declare function ${symbol.name}${shown};`;
  }
  if (ts.isInterfaceDeclaration(declaration) || ts.isTypeAliasDeclaration(declaration)) {
    const members = checker.getDeclaredTypeOfSymbol(symbol).getProperties().map(memberOf).join('\n');
    return `${commentOf(declaration)}export interface ${symbol.name} {\n${members}\n}`;
  }
  throw new Error(`${symbol.name} of src/index.ts is neither a function nor a type with members`);
}

function memberOf(symbol) {
  const [declaration] = symbol.declarations ?? [];
  const comment = commentOf(declaration) || `/** ${helpOf.get(symbol.name) ?? ''} */\n`;
  const type = checker.getTypeOfSymbol(symbol);
  const isOptional = (symbol.flags & ts.SymbolFlags.Optional) !== 0;
  const line = `readonly ${symbol.name}${isOptional ? '?' : ''}: ${checker.typeToString(type, source, flags)};`;
  return `${comment}${line}`.replace(/^/gm, '  ');
}

/** The help speaks of flags: `--http-bind` is the option `httpBind`. */
function optionOfFlag(_flag, name) {
  return `\`${name.replace(/-(.)/g, (_hyphen, letter) => letter.toUpperCase())}\``;
}

/** The comment in front of a declaration, without its indentation. */
function commentOf(declaration) {
  const [comment] = declaration === undefined ? [] : ts.getJSDocCommentsAndTags(declaration).filter(ts.isJSDoc);
  return comment === undefined ? '' : `${comment.getText().replace(/^\s+\*/gm, ' *')}\n`;
}
