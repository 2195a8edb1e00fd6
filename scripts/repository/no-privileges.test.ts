// Bundled parts have no privileges: they import from dtest only what the package exports.
import { readFileSync, readdirSync } from 'node:fs';
import { join, posix } from 'node:path';
import ts from 'typescript';
import { describe, expect, it } from 'vitest';

/** The directories of bundled parts. A file may import anything from its own directory. */
const partDirectories = ['nemesis', 'workloads', 'systems/databases'];

const root = join(import.meta.dirname, '../..');

/** A name that a file imports or re-exports. It is `*` for a whole module. */
interface Reference {
  readonly file: string;
  readonly source: string;
  readonly name: string;
}

/** Lists what a file takes from other files of the project, by the names that they give it. */
function listReferences(file: string, text = readFileSync(join(root, file), 'utf8')): Reference[] {
  const references: Reference[] = [];
  const add = (specifier: ts.Node | undefined, names: readonly string[]): void => {
    if (specifier === undefined || !ts.isStringLiteralLike(specifier)) return;
    if (!specifier.text.startsWith('.')) return;
    const source = posix.join(posix.dirname(file), specifier.text);
    references.push(...names.map((name) => ({ file, source, name })));
  };
  const visit = (node: ts.Node): void => {
    if (ts.isImportDeclaration(node)) {
      add(node.moduleSpecifier, listNames(node.importClause?.namedBindings));
    } else if (ts.isExportDeclaration(node)) {
      add(node.moduleSpecifier, listNames(node.exportClause));
    } else if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) {
      add(node.argument.literal, ['*']);
    } else if (ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword) {
      add(node.arguments[0], ['*']);
    }
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile(file, text, ts.ScriptTarget.Latest));
  return references;
}

function listNames(bindings?: ts.NamedImportBindings | ts.NamedExportBindings): string[] {
  if (bindings === undefined || !('elements' in bindings)) return ['*'];
  return bindings.elements.map(({ propertyName, name }) => (propertyName ?? name).text);
}

const exported = new Set(
  listReferences('index.ts')
    .filter(({ name }) => name !== '*')
    .map(({ source, name }) => `${source} ${name}`),
);

function isPrivilege({ source, name }: Reference, directory: string): boolean {
  return !source.startsWith(`${directory}/`) && !exported.has(`${source} ${name}`);
}

const privileges = partDirectories.flatMap((directory) =>
  readdirSync(join(root, directory), { recursive: true, encoding: 'utf8' })
    .map((path) => `${directory}/${path}`)
    .filter((file) => file.endsWith('.ts') && !/\.(test|bench)\.ts$|\/testing\//.test(file))
    .flatMap((file) => listReferences(file))
    .filter((reference) => isPrivilege(reference, directory)),
);

/** A row of the table in docs/ARCHITECTURE.md. A row without imports allows any. */
interface Exception {
  readonly files: readonly string[];
  /** Names, or files whose exports are all allowed. */
  readonly imports: readonly string[];
  readonly reason: string;
}

function readExceptions(): Exception[] {
  const page = readFileSync(join(root, 'docs/ARCHITECTURE.md'), 'utf8');
  const section = page.split('\n## ').find((each) => each.startsWith('Bundled parts')) ?? '';
  const listCode = (cell: string): string[] =>
    [...cell.matchAll(/`([^`]+)`/g)].map((match) => match[1] ?? '');
  return section
    .split('\n')
    .filter((line) => line.startsWith('| `'))
    .map((line) => {
      const [, files = '', imports = '', reason = ''] = line.split('|');
      return { files: listCode(files), imports: listCode(imports), reason: reason.trim() };
    });
}

const isIn = (file: string, entry: string): boolean =>
  entry.endsWith('/') ? file.startsWith(entry) : file === entry;

function allows({ files, imports }: Exception, { file, source, name }: Reference): boolean {
  const isListed = imports.length === 0 || imports.includes(name) || imports.includes(source);
  return isListed && files.some((entry) => isIn(file, entry));
}

describe('bundled parts', () => {
  const exceptions = readExceptions();

  it('import only what the package exports, except as docs/ARCHITECTURE.md lists', () => {
    const unlisted = privileges.filter((each) => !exceptions.some((row) => allows(row, each)));
    expect(unlisted.map(({ file, name, source }) => `${file}: ${name} of ${source}`)).toEqual([]);
  });

  it('need every exception that is listed, and each has a reason', () => {
    const unneeded = exceptions.flatMap((row) => {
      const used = privileges.filter((each) => allows(row, each));
      return [
        ...row.files.filter((entry) => !used.some(({ file }) => isIn(file, entry))),
        ...row.imports.filter(
          (entry) => !used.some((each) => [each.name, each.source].includes(entry)),
        ),
      ];
    });
    expect(unneeded).toEqual([]);
    expect(exceptions.filter(({ reason }) => reason === '')).toEqual([]);
  });

  it.each([
    ["import { rngOf as Rng } from '../core/rng.ts';", true],
    ["import * as rng from '../core/rng.ts';", true],
    ["export { rngOf } from '../core/rng.ts';", true],
    ["const { run } = await import('../api/run/run.ts');", true],
    ["type Plan = import('../core/system.ts').System;", true],
    ["import type { Rng } from '../core/rng.ts';", false],
    ["import { getNode } from './targets.ts';", false],
  ])('would have a privilege with %s: %s', (text, expected) => {
    const references = listReferences('nemesis/example.ts', text);
    expect(references.map((each) => isPrivilege(each, 'nemesis'))).toEqual([expected]);
  });
});
