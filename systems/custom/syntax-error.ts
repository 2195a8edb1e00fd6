import { fileURLToPath } from 'node:url';
import { parse } from 'acorn';
import { stripTypes } from '../../core/host/strip-types.ts';
import { readTextFile } from '../../core/host/text-file.ts';

/** Node.js begins the stack with the position, except if V8 rejects an ES module. */
const stackHead = /^(?<file>file:.+|\/.+):(?<line>\d+)\n/;

/**
 * Returns `FILE:LINE` for the syntax error of an import, given the URLs of the user's ES modules that it
 * has loaded. Returns undefined for an error that running code has thrown, as `JSON.parse` does.
 */
export function locateSyntaxError(error: SyntaxError, urls: readonly string[]): string | undefined {
  const { file, line } = stackHead.exec(error.stack ?? '')?.groups ?? {};
  if (file !== undefined) return `${file.startsWith('file:') ? fileURLToPath(file) : file}:${line}`;
  // A module that V8 has run may still have syntax that is too new for the parser.
  if (error.stack?.includes('compileSourceTextModule') !== true) return undefined;
  return urls
    .map((url) => findInvalidLine(fileURLToPath(url)))
    .findLast((position) => position !== undefined);
}

function findInvalidLine(path: string): string | undefined {
  try {
    const text = readTextFile(path);
    parse(/\.m?ts$/.test(path) ? stripTypes(text) : text, {
      ecmaVersion: 'latest',
      sourceType: 'module',
    });
    return undefined;
  } catch (error) {
    const { loc } = error as { readonly loc?: { readonly line: number } };
    return loc === undefined ? undefined : `${path}:${loc.line}`;
  }
}
