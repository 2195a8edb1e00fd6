// Finds the modules that are loaded by path, which a compiler that follows imports would leave out of the
// package. See core/entry-point.ts.
import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { ts as typescript } from 'ts-json-schema-generator';
import {
  collectModules,
  findNodes,
  isImportMeta,
  listDynamicImports,
  listStaticImports,
} from './modules.js';

/** What `bin/start.js` and `import … from 'dtest'` load. */
const publicEntryPoints = ['cli/main.ts', 'index.ts'];

const locatorModule = 'core/entry-point.ts';
const locators = ['entryUrl', 'entryPath', 'threadUrl'];

/** The exports of Node.js that run the module named by their first argument. */
const launchers = ['Worker', 'fork'];

/**
 * Lists the entry points that can be reached from `roots`, as paths relative to `root`. Throws if a
 * module starts one in a way that cannot be resolved at build time.
 */
export function findEntryPoints(root, roots = publicEntryPoints) {
  const found = new Set(roots);
  collectModules(
    roots.map((path) => join(root, path)),
    (module) => {
      const entryPoints = listEntryPoints(root, module);
      for (const path of entryPoints) found.add(path);
      return [
        ...listStaticImports(module),
        ...listDynamicImports(module),
        ...entryPoints.map((path) => join(root, path)),
      ];
    },
  );
  return [...found].sort();
}

function listEntryPoints(root, module) {
  const name = relative(root, module.fileName);
  if (name === locatorModule) return [];
  const fail = (node, expected) => {
    const { line } = module.getLineAndCharacterOfPosition(node.getStart(module));
    throw new Error(`${name}:${line + 1}: expected ${expected}, got ${node.getText(module)}`);
  };
  const launcherNames = listLocalNames(module, launchers, (from) => from.startsWith('node:'));
  const locatorNames = listLocalNames(module, locators, (from) => from.startsWith('.'));
  const calls = findNodes(module, typescript.isCallOrNewExpression);
  for (const call of calls) {
    const isLaunch = isCallOf(call, launcherNames) && !isCallOf(call.arguments[0], locatorNames);
    if (isLaunch || locatesModuleByHand(call)) {
      fail(call, `a module that is located with entryUrl of ${locatorModule}`);
    }
  }
  return calls
    .filter((call) => isCallOf(call, locatorNames))
    .map((call) => {
      const [path] = call.arguments;
      if (!typescript.isStringLiteral(path)) fail(call, 'a string literal as the entry point');
      if (!existsSync(join(root, path.text))) fail(call, 'the path of an existing source file');
      return path.text;
    });
}

/** The names under which `module` imports `exported` from the specifiers that satisfy `isSource`. */
function listLocalNames(module, exported, isSource) {
  return module.statements
    .filter(typescript.isImportDeclaration)
    .filter(({ moduleSpecifier }) => isSource(moduleSpecifier.text))
    .flatMap(({ importClause }) => importClause?.namedBindings?.elements ?? [])
    .filter(({ propertyName, name }) => exported.includes((propertyName ?? name).text))
    .map(({ name }) => name.text);
}

function isCallOf(node, names) {
  return typescript.isCallOrNewExpression(node) && names.includes(node.expression.text);
}

/** Matches `new URL('./x.ts', import.meta.url)` and ``join(import.meta.dirname, `x.${extension}`)``. */
function locatesModuleByHand({ arguments: values = [] }) {
  const isLocation = (value) =>
    typescript.isPropertyAccessExpression(value) && isImportMeta(value.expression);
  const isModulePath = (value) =>
    typescript.isTemplateExpression(value)
      ? /^$|\.[cm]?[jt]s$/.test(value.templateSpans.at(-1).literal.text)
      : /\.[cm]?[jt]s$/.test(value.text ?? '');
  return values.some(isLocation) && values.some(isModulePath);
}
