/** A client implemented as an external program, in any language. */
export interface ProgramClient {
  readonly kind: 'program';
  readonly command: readonly string[];
  readonly operations: readonly string[];
}

/**
 * Defines a client as a program that reads one JSON request per line on standard input and writes
 * one JSON response per line on standard output. The manual lists the fields.
 *
 * @param command The program and its arguments. The simulator builds the package of
 * `['go', 'run', PACKAGE, ...]` once.
 * @param operations The operations that it supports. Default: `read`, `write` and `cas`.
 */
export function program(
  command: readonly string[],
  operations: readonly string[] = ['read', 'write', 'cas'],
): ProgramClient {
  return { kind: 'program', command, operations };
}

/** Returns the package and the arguments of a client that is started by `go run`, without flags. */
export function findGoCommand({
  command,
}: ProgramClient): { readonly path: string; readonly args: readonly string[] } | undefined {
  const [tool, verb, path, ...args] = command;
  if (tool !== 'go' || verb !== 'run' || path === undefined) return undefined;
  // Only `go run` itself understands a version, and where flags or a list of files end.
  return path.startsWith('-') || path.includes('@') || args[0]?.endsWith('.go') === true
    ? undefined
    : { path, args };
}
