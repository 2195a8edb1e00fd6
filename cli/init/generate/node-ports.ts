/* Finds the port on which each node serves clients, if its command is kept as it is. */
import {
  type StartCommand,
  isEndpointSetting,
  isPeerName,
  parseEndpoint,
} from '../sources/settings.ts';
import type { StartGroup } from '../sources/start-commands.ts';
import type { Layout } from './layout.ts';

export interface NodePorts {
  readonly ports: readonly number[];
  /** Whether the user, or the commands together with the examples, state every port. */
  readonly isStated: boolean;
}

const defaultFirstPort = 8001;

/** `called` are the ports to which the examples of a write and a read connect. Unless the user gave
 * them, they may belong to another example than these commands. */
export function findNodePorts(
  group: StartGroup,
  { roles }: Layout,
  called: readonly number[],
  isGiven: boolean,
): NodePorts {
  const [role] = roles;
  const stated: readonly (number | undefined)[] = group.map(
    (command, at) => role?.endpoints[at]?.port ?? findOwnPort(command, called),
  );
  const sorted = [...new Set(called)].toSorted((one, other) => one - other);
  const [first] = sorted;
  const isCalled = stated.some((port) => port !== undefined && called.includes(port));
  const isFirstGuessed = role?.isFirstInferred === true && !called.includes(stated[0] ?? NaN);
  if (isUsable(stated) && (isCalled || first === undefined))
    return { ports: stated, isStated: (isCalled || roles.length === 1) && !isFirstGuessed };
  // One node, such as a gateway, may have its port built in.
  const completed = stated.map((port) => port ?? sorted.find((each) => !stated.includes(each)));
  if (!isUsable(stated) && isUsable(completed)) return { ports: completed, isStated: false };
  if (sorted.length === group.length) return { ports: sorted, isStated: false };
  const isNear = stated.some((port = 0) => Math.abs(port - (first ?? 0)) <= stated.length);
  if (
    isUsable(stated) &&
    (!isGiven || isNear) &&
    !/raft|peer|rpc/.test(role?.name ?? '') &&
    role?.isFirstInferred !== true
  )
    return { ports: stated, isStated: false };
  // The first node may use its default port.
  const withDefault = [first, ...stated.slice(1)];
  const hasDefault = stated[0] === undefined || role?.isFirstInferred === true;
  if (hasDefault && isUsable(withDefault)) return { ports: withDefault, isStated: false };
  const known: readonly number[] = isUsable(stated)
    ? stated
    : group.map((_, at) => findNumber(group, at) ?? at);
  const anchor = first ?? stated.find((port) => port !== undefined) ?? defaultFirstPort;
  // A port that a node computes usually ends with the same digit as its name or its other port.
  const offset = anchor - (known.find((each) => each % 10 === anchor % 10) ?? known[0] ?? 0);
  return { ports: known.map((each) => each + offset), isStated: false };
}

function isUsable(ports: readonly (number | undefined)[]): ports is readonly number[] {
  return !ports.includes(undefined) && new Set(ports).size === ports.length;
}

function findOwnPort(command: StartCommand | undefined, called: readonly number[]) {
  const ports = (command?.settings ?? [])
    .filter((setting) => isEndpointSetting(setting) && !isPeerName(setting.name))
    .flatMap(({ values }) => parseEndpoint(values.join())?.port ?? []);
  return ports.find((port) => called.includes(port)) ?? ports[0];
}

/** Returns the number of a node, if each command has a digit that no other has in that place. */
function findNumber(group: StartGroup, node: number): number | undefined {
  const digits = group.map(({ source }) => source.match(/(?<!\d)\d(?!\d)/g) ?? []);
  const place = digits[0]?.findIndex((_, at) =>
    isUsable(digits.map((each) => (each[at] === undefined ? undefined : Number(each[at])))),
  );
  return place === undefined || place < 0 ? undefined : Number(digits[node]?.[place]);
}
