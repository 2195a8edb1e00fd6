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
 * @param command The program and its arguments.
 * @param operations The operations that it supports. Default: `read`, `write` and `cas`.
 */
export function program(
  command: readonly string[],
  operations: readonly string[] = ['read', 'write', 'cas'],
): ProgramClient {
  return { kind: 'program', command, operations };
}
