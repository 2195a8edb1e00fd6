/* Generates the field `roles` of a system file. */
import type { InferredRole } from '../sources/roles.ts';
import { type Line, formatProperty, indent, quote } from './code.ts';

/** `formatNodes` returns the code of a role's `nodes`. */
export function formatRoles<Role extends InferredRole>(
  roles: readonly Role[],
  formatNodes: (role: Role) => string,
  origin: string,
): Line[] {
  const lines = roles.map((role): Line => {
    const { name, kind, dependsOn, isEntry, isProxy, isWorker } = role;
    const fields = [
      `kind: ${quote(kind)}`,
      `nodes: ${formatNodes(role)}`,
      `dependsOn: [${dependsOn.map(quote).join(', ')}]`,
      ...(isEntry ? [] : ['clients: false']),
      ...(isWorker ? ['listens: false'] : []),
      ...(isProxy ? ['faults: false'] : []),
    ];
    return { code: `${formatProperty(name)}: { ${fields.join(', ')} },` };
  });
  return [{ code: 'roles: {', origin }, ...indent(lines), { code: '},' }];
}

/** Describes the kinds of roles, which no file states. */
export function describeKinds(roles: readonly InferredRole[]): string {
  const meanings = { quorum: 'a quorum', replicas: 'stateless', server: 'a single server' };
  const describe = ({ name, kind, isProxy, isWorker }: InferredRole): string => {
    if (isWorker) return `${name} is a worker that keeps running`;
    return `${name} is ${isProxy ? 'a proxy, which gets no faults' : meanings[kind]}`;
  };
  return roles.map(describe).join('; ');
}
