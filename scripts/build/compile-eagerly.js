// V8 compiles a function at its first call, which is too late for Node.js's compile cache, so every
// short command would compile its functions again. A function in parentheses is compiled with its module.
import { relative } from 'node:path';
import typescript from 'typescript';
import { findNodes, parseModule } from './modules.js';

/** Creates a bundler plugin that parenthesizes the functions of the modules whose path matches. */
export function compileEagerly(dist, pattern) {
  return {
    name: 'compile-eagerly',
    transform: (code, id) =>
      pattern.test(relative(dist, id)) ? hoistDeclarations(id, wrapExpressions(id, code)) : null,
  };
}

/** Parenthesizes function expressions, and the plain methods of object literals. */
function wrapExpressions(id, code) {
  const module = parseModule(id, code);
  const wrap = (node, at, opening) => [
    { at, text: opening },
    { at: node.end, text: ')' },
  ];
  const insertions = [
    ...findNodes(module, isFunctionExpression).flatMap((node) =>
      wrap(node, node.getStart(module), '('),
    ),
    ...findNodes(module, typescript.isObjectLiteralExpression)
      .flatMap(({ properties }) => properties.filter(isPlainMethod))
      .flatMap((node) => wrap(node, node.name.end, ': (function')),
  ].sort((one, other) => other.at - one.at);
  return insertions.reduce(
    (result, { at, text }) => result.slice(0, at) + text + result.slice(at),
    code,
  );
}

function isFunctionExpression(node) {
  return typescript.isArrowFunction(node) || typescript.isFunctionExpression(node);
}

function isPlainMethod(node) {
  const { modifiers, asteriskToken, name } = node;
  return (
    typescript.isMethodDeclaration(node) &&
    !modifiers &&
    !asteriskToken &&
    typescript.isIdentifier(name)
  );
}

/** A declaration cannot be parenthesized, so it becomes a constant before the other statements. */
function hoistDeclarations(id, code) {
  const module = parseModule(id, code);
  const constants = [];
  const others = [];
  for (const statement of module.statements) {
    const text = statement.getText(module);
    if (!typescript.isFunctionDeclaration(statement) || text.startsWith('export default')) {
      others.push(text);
      continue;
    }
    const prefix = text.startsWith('export ') ? 'export ' : '';
    constants.push(`${prefix}const ${statement.name.text} = (${text.slice(prefix.length)});`);
  }
  return [...constants, ...others].join('\n');
}
