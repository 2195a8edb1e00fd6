/**
 * Locates the modules that dtest loads by path instead of by import: worker threads, subprocesses and
 * page scripts. The build finds its entry points by searching for calls of these functions, so the
 * argument must be a string literal: the path of the source file from the root of the repository.
 */

/** The path of a TypeScript source file from the root of the repository. */
export type SourcePath = `${string}.ts`;

/** A checkout runs its TypeScript sources; the package contains only JavaScript. */
const extension = import.meta.url.endsWith('.ts') ? '.ts' : '.js';

/** The path of an entry point relative to the package root, which may be inside a container. */
export function entryPath(source: SourcePath): string {
  return source.replace(/\.ts$/, extension);
}

/** The file URL of an entry point in this installation. */
export function entryUrl(source: SourcePath): URL {
  return new URL(`../${entryPath(source)}`, import.meta.url);
}

/**
 * The URL from which a `Worker` starts an entry point. A thread inherits the flags of Node.js, and refuses to
 * start from a file if they include `--input-type`, so the URL is of a module that imports the file.
 */
export function threadUrl(source: SourcePath): URL {
  const program = `import ${JSON.stringify(entryUrl(source).href)};`;
  return new URL(`data:text/javascript,${encodeURIComponent(program)}`);
}
