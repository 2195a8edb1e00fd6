import { resolve } from 'node:path';
import type { Role } from '../../core/system/roles.ts';
import type { GoPackage, Launch } from '../../core/system/system.ts';
import { findGoCommand } from './clients/program.ts';
import type { SystemDefinition } from './definition.ts';

export type GoPackages = Pick<Launch, 'go' | 'goByNode' | 'goClient'>;

/** Returns the Go packages of a system, its roles and its client. Equal ones are the same object, and so are built once. */
export function findGoPackages(
  definition: SystemDefinition<unknown>,
  roles: readonly Role[] | undefined,
  directory: string,
): GoPackages {
  const known = new Map<string, GoPackage>();
  const toPackage = (path: string): GoPackage => {
    const source = known.get(resolve(directory, path)) ?? { path, directory };
    known.set(resolve(directory, path), source);
    return source;
  };
  const goByNode = new Map(
    roles?.flatMap(({ name, nodes }) => {
      const path = definition.roles?.[name]?.go ?? definition.go;
      return path === undefined ? [] : nodes.map((id) => [id, toPackage(path)] as const);
    }),
  );
  const [go] =
    roles === undefined && definition.go !== undefined
      ? [toPackage(definition.go)]
      : goByNode.values();
  const { client } = definition;
  const command = 'kind' in client && client.kind === 'program' ? findGoCommand(client) : undefined;
  return { ...(go && { go, goByNode }), goClient: command && toPackage(command.path) };
}
