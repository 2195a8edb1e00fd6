// Reads the exports of index.ts and their TSDoc with the TypeScript compiler.
import { join, relative } from 'node:path';
import { ts } from 'ts-json-schema-generator';

/** A field of an exported type. */
export interface Field {
  readonly name: string;
  readonly isOptional: boolean;
  readonly type: string;
  readonly comment: string;
  /** The interface that declares it, which may be a base of the exported type. */
  readonly declaredIn: string | undefined;
}

/** A documented export of the package. */
export interface ApiItem {
  readonly name: string;
  readonly kind: 'value' | 'type';
  /** The file that declares it, relative to the project root. */
  readonly path: string;
  readonly comment: string;
  /** The declaration as TypeScript, without a body. */
  readonly declaration: string;
  readonly fields: readonly Field[];
}

interface CompiledModule {
  readonly checker: ts.TypeChecker;
  readonly source: ts.SourceFile;
  readonly module: ts.Symbol;
}

const typeFormat: ts.TypeFormatFlags =
  ts.TypeFormatFlags.NoTruncation |
  ts.TypeFormatFlags.UseAliasDefinedOutsideCurrentScope |
  ts.TypeFormatFlags.UseSingleQuotesForStringLiteralType;

/** Compiles a module of the project in `root`, and everything that it imports. */
export function compileModule(root: string, path: string): CompiledModule {
  const entry = join(root, path);
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), (path) =>
    ts.sys.readFile(path),
  ) as { config: { compilerOptions: unknown } };
  const { options } = ts.convertCompilerOptionsFromJson(config.compilerOptions, root);
  const program = ts.createProgram([entry], options);
  const checker = program.getTypeChecker();
  const source = program.getSourceFile(entry);
  const module = source && checker.getSymbolAtLocation(source);
  if (source === undefined || module === undefined)
    throw new Error(`expected ${entry} to be a module`);
  return { checker, source, module };
}

/** Returns the documented exports of `index.ts` in `root`, in the order of that file. */
export function readPublicApi(root: string): ApiItem[] {
  const { checker, module } = compileModule(root, 'index.ts');
  const exported = checker
    .getExportsOfModule(module)
    .sort((a, b) => findDeclaration(a).pos - findDeclaration(b).pos)
    .map((symbol) => ({ publicName: symbol.name, symbol: resolveExport(checker, symbol) }))
    .filter(({ symbol }) => isDocumented(symbol));
  const publicNames = new Map(exported.map(({ symbol, publicName }) => [symbol.name, publicName]));
  return exported.map(({ symbol }) => applyNames(readItem(checker, symbol, root), publicNames));
}

/** A type may be exported under another name than it has in the source. Users see only that name. */
function applyNames(item: ApiItem, publicNames: ReadonlyMap<string, string>): ApiItem {
  const rename = (code: string): string =>
    code.replaceAll(/\w+/g, (word) => publicNames.get(word) ?? word);
  return {
    ...item,
    name: rename(item.name),
    declaration: rename(item.declaration),
    fields: item.fields.map((field) => ({
      ...field,
      type: rename(field.type),
      declaredIn: field.declaredIn && rename(field.declaredIn),
    })),
  };
}

function findDeclaration(symbol: ts.Symbol): ts.Declaration {
  const [declaration] = symbol.declarations ?? [];
  if (declaration === undefined) throw new Error(`expected a declaration of ${symbol.name}`);
  return declaration;
}

/** Follows a re-export, or the `typeof import(…).name` of a lazily loaded function. */
function resolveExport(checker: ts.TypeChecker, symbol: ts.Symbol): ts.Symbol {
  return symbol.flags & ts.SymbolFlags.Alias
    ? checker.getAliasedSymbol(symbol)
    : checker.getTypeOfSymbol(symbol).symbol;
}

function isDocumented(symbol: ts.Symbol): boolean {
  return !symbol.getJsDocTags().some(({ name }) => name === 'internal' || name === 'deprecated');
}

function readComment(checker: ts.TypeChecker, symbol: ts.Symbol): string {
  return ts.displayPartsToString(symbol.getDocumentationComment(checker));
}

function readItem(checker: ts.TypeChecker, symbol: ts.Symbol, root: string): ApiItem {
  const node = findDeclaration(symbol);
  const { name } = symbol;
  const path = relative(root, node.getSourceFile().fileName);
  const item = { name, path, comment: readComment(checker, symbol) };
  if (!ts.isInterfaceDeclaration(node) && !ts.isTypeAliasDeclaration(node)) {
    const members = listMembers(checker, node);
    if (members.length > 0) return { ...item, kind: 'value', declaration: '', fields: members };
    return { ...item, kind: 'value', declaration: printValue(checker, symbol), fields: [] };
  }
  const parameters = node.typeParameters?.map((each) => print(each));
  const heading = parameters === undefined ? name : `${name}<${parameters.join(', ')}>`;
  if (ts.isTypeAliasDeclaration(node) && !ts.isTypeLiteralNode(node.type)) {
    const declaration = `type ${heading} = ${removeInternals(print(node.type, { removeComments: false }))};`;
    return { ...item, kind: 'type', declaration, fields: [] };
  }
  const fields = checker
    .getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol))
    .filter(isDocumented)
    .map((property) => readField(checker, property));
  // The order of inherited and mapped fields depends on the compiler's internal type ids.
  if (ts.isInterfaceDeclaration(node) && node.heritageClauses !== undefined) {
    fields.sort((a, b) => (a.name < b.name ? -1 : 1));
  }
  const declaration = parameters === undefined ? '' : `interface ${heading}`;
  return { ...item, kind: 'type', declaration, fields };
}

/** Removes the linter's directives from a printed type, and each `@internal` member with its comment. */
function removeInternals(code: string): string {
  return code.replaceAll(/ *\/\/ oxlint-.*\n| *\/\*\* @internal .*\n.*;\n/g, '');
}

/** Returns the members of a constant that groups functions, and none for any other value. */
function listMembers(checker: ts.TypeChecker, node: ts.Declaration): Field[] {
  const value = ts.isVariableDeclaration(node) ? node.initializer : undefined;
  if (value === undefined || !ts.isObjectLiteralExpression(value)) return [];
  return checker
    .getPropertiesOfType(checker.getTypeAtLocation(value))
    .map((member) => readField(checker, member));
}

/** Prints from the syntax tree, so that the result does not depend on how the source is formatted. */
function print(node: ts.Node, { removeComments = true } = {}): string {
  return ts
    .createPrinter({ removeComments })
    .printNode(ts.EmitHint.Unspecified, node, node.getSourceFile());
}

function printValue(checker: ts.TypeChecker, symbol: ts.Symbol): string {
  const node = findDeclaration(symbol);
  if (ts.isClassDeclaration(node)) {
    return `class ${symbol.name} ${node.heritageClauses?.map((each) => print(each)).join(' ') ?? ''} {}`;
  }
  const type = checker.getTypeOfSymbol(symbol);
  const signatures = type
    .getCallSignatures()
    .map((signature) => checker.signatureToString(signature, undefined, typeFormat))
    .map((signature) => `function ${symbol.name}${signature};`);
  if (signatures.length > 0) return signatures.join('\n');
  const isSymbol = type.flags & ts.TypeFlags.UniqueESSymbol;
  return `const ${symbol.name}: ${isSymbol ? 'unique symbol' : checker.typeToString(type, undefined, typeFormat)};`;
}

function readField(checker: ts.TypeChecker, property: ts.Symbol): Field {
  const isOptional = (property.flags & ts.SymbolFlags.Optional) !== 0;
  const type = printFieldType(checker, property).replaceAll(/\s+/g, ' ').replaceAll('; }', ' }');
  const parent = property.declarations?.[0]?.parent;
  return {
    // The compiler's name for a property such as `[Symbol.asyncIterator]` contains an unstable id.
    name: property.name.replace(/^__@(\w+)@\d+$/, '[Symbol.$1]'),
    isOptional,
    type: isOptional ? type.replace(/ \| undefined$/, '').replace(/^\((\(.*)\)$/, '$1') : type,
    comment: readComment(checker, property),
    declaredIn: parent && ts.isInterfaceDeclaration(parent) ? parent.name.text : undefined,
  };
}

/** Prefers the type as it is written, unless it is mapped or inherited with type arguments. */
function printFieldType(checker: ts.TypeChecker, property: ts.Symbol): string {
  const type = checker.getTypeOfSymbol(property);
  const [node] = property.declarations ?? [];
  const written = node && ts.isPropertySignature(node) ? node.type : undefined;
  return written !== undefined && type === checker.getTypeAtLocation(written.parent)
    ? print(written)
    : printComputedType(checker, type);
}

/** Lists the members of an option's union type, because the name of its alias explains nothing. */
function printComputedType(checker: ts.TypeChecker, type: ts.Type): string {
  const printType = (each: ts.Type): string => checker.typeToString(each, undefined, typeFormat);
  if (!type.isUnion()) return printType(type);
  const members = type.types.filter(({ flags }) => !(flags & ts.TypeFlags.Undefined));
  const isOption =
    printType(type).startsWith('InputValue<') || members.every((each) => each.isStringLiteral());
  if (!isOption) return printType(type);
  const names = members.map(printType).map((name) => name.replace(/^(true|false)$/, 'boolean'));
  return [...new Set(names)].sort().join(' | ');
}
