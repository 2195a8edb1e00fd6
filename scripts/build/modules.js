import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ts as typescript } from 'ts-json-schema-generator';

export function parseModule(path, text = readFileSync(path, 'utf8')) {
  return typescript.createSourceFile(path, text, {
    languageVersion: typescript.ScriptTarget.Latest,
    jsDocParsingMode: typescript.JSDocParsingMode.ParseNone,
  });
}

/** All nodes at or below `root` that satisfy `predicate`, in source order. */
export function findNodes(root, predicate) {
  const found = [];
  const visit = (node) => {
    if (predicate(node)) found.push(node);
    typescript.forEachChild(node, visit);
  };
  visit(root);
  return found;
}

export function isImportMeta(node) {
  return (
    typescript.isMetaProperty(node) && node.keywordToken === typescript.SyntaxKind.ImportKeyword
  );
}

/** The paths of the project's modules that `module` imports with `import` or `export … from`. */
export function listStaticImports(module) {
  const specifiers = module.statements.map((statement) => statement.moduleSpecifier);
  return resolveRelative(module, specifiers);
}

/** The paths of the project's modules that `module` imports with `import(…)`. */
export function listDynamicImports(module) {
  return resolveRelative(module, findDynamicSpecifiers(module));
}

/** The argument nodes of all `import(…)` calls, in source order. */
export function findDynamicSpecifiers(module) {
  const calls = findNodes(
    module,
    (node) =>
      typescript.isCallExpression(node) &&
      node.expression.kind === typescript.SyntaxKind.ImportKeyword,
  );
  return calls.map((call) => call.arguments[0]);
}

function resolveRelative(module, specifiers) {
  return specifiers
    .filter((specifier) => specifier !== undefined && typescript.isStringLiteral(specifier))
    .filter(({ text }) => text.startsWith('.'))
    .map(({ text }) => resolve(dirname(module.fileName), text));
}

/** The paths of `roots` and of every module that `listNext` leads to from them. */
export function collectModules(roots, listNext) {
  const paths = new Set(roots);
  for (const path of paths) {
    for (const next of listNext(parseModule(path))) paths.add(next);
  }
  return paths;
}
