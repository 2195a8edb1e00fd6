/* Replaces `go run` by the field `go`, since the simulator would otherwise run the compiler. */
import { dirname } from 'node:path';
import { type Line, quote } from './code.ts';

export interface GoRun {
  /** The value of `go`. */
  readonly path: string;
  /** The words that the built program replaces, such as `go run main.go store.go`. */
  readonly words: readonly string[];
}

/** Returns undefined unless a program is `go run` of a local package, without flags for the build. */
export function findGoRun(program: readonly string[]): GoRun | undefined {
  const [tool, verb, first, ...rest] = program;
  if (tool !== 'go' || verb !== 'run' || first === undefined || /^-|@/.test(first))
    return undefined;
  const files = first.endsWith('.go')
    ? [first, ...rest.filter((word) => word.endsWith('.go'))]
    : [];
  const words = [tool, verb, ...(files.length === 0 ? [first] : files)];
  if (files.length <= 1 && !first.includes('*')) return { path: first, words };
  const directory = dirname(first);
  return { path: /^[./]/.test(directory) ? directory : `./${directory}`, words };
}

export function formatGoField({ path }: GoRun, from: string): Line {
  return {
    code: `go: ${quote(path)},`,
    origin: `From ${from}: dtest builds it once for all nodes.`,
  };
}

/** Lists a note if a node's command starts a compiler. */
export function describeCompiler([tool, verb]: readonly string[]): readonly string[] {
  return verb === 'run' && (tool === 'go' || tool === 'cargo')
    ? [
        `\`${tool} run\` would make the simulator run the compiler; before a campaign, build the program and start it by its path`,
      ]
    : [];
}
