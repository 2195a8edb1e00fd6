/* Finds the port on which each node serves clients, if its command is kept as it is. */
import { isGiven } from '../sources/given-commands.ts';
import type { StartCommand } from '../sources/settings.ts';
import { type StartGroup, listStatedPorts } from '../sources/start-commands.ts';
import type { Layout } from './layout.ts';

export interface NodePorts {
  readonly ports: readonly number[];
  /** Whether the user, or the commands together with the examples, state every port. */
  readonly isStated: boolean;
}

const defaultFirstPort = 8001;

/**
 * `called` are the ports to which the examples of a write and a read connect. A guess need not be
 * right, because `dtest try` proposes the ports on which the nodes listen.
 */
export function findNodePorts(
  group: StartGroup,
  { roles }: Layout,
  called: readonly number[],
): NodePorts {
  const [role] = roles;
  const stated = group.map(
    (command, at) => role?.endpoints[at]?.port ?? findOwnPort(command, called),
  );
  // One node, such as a gateway or the first one, may have its port built in.
  const ports = stated.map((port) => port ?? called.find((each) => !stated.includes(each)));
  const isCalled = ports.some((port) => called.includes(port ?? NaN));
  // The examples of a README may belong to other commands, but the user's belong to these.
  const isContradicted = called.length > 0 && !isCalled && isGiven(group[0]?.from ?? '');
  if (!isUsable(ports) || isContradicted) {
    const first = called.length > 0 ? Math.min(...called) : defaultFirstPort;
    return { ports: group.map((_, at) => first + at), isStated: false };
  }
  const isFirstGuessed = role?.isFirstInferred === true && !called.includes(ports[0] ?? NaN);
  const isStated = isUsable(stated) && (isCalled || roles.length === 1) && !isFirstGuessed;
  return { ports, isStated };
}

function isUsable(ports: readonly (number | undefined)[]): ports is readonly number[] {
  return !ports.includes(undefined) && new Set(ports).size === ports.length;
}

function findOwnPort(command: StartCommand, called: readonly number[]): number | undefined {
  const ports = listStatedPorts(command, 'own');
  return ports.find((port) => called.includes(port)) ?? ports[0];
}
