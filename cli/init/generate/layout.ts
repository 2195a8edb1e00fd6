/* Finds the ports and names of the nodes by comparing their start commands. */
import {
  type Endpoint,
  type Setting,
  isEndpointSetting,
  isIdName,
  isPeerName,
  parseEndpoint,
  toPhrase,
} from '../sources/settings.ts';
import type { StartGroup } from '../sources/start-commands.ts';

/** One setting across the commands. A cell is undefined if that command lacks the setting. */
export interface Column {
  readonly name: string;
  readonly style: Setting['style'];
  readonly cells: readonly (Setting | undefined)[];
}

/** A port that every node has, such as the one for clients or the one for Raft. */
export interface PortRole {
  readonly name: string;
  /** The endpoint of each node, where its command states it. */
  readonly endpoints: readonly (Endpoint | null)[];
  /** Set if the first node's endpoint is inferred from those of the others. */
  readonly isFirstInferred?: boolean;
}

export interface Layout {
  readonly columns: readonly Column[];
  /** The port for clients comes first. */
  readonly roles: readonly PortRole[];
  /** The columns that give a node its own port or address. */
  readonly ownPorts: ReadonlyMap<Column, PortRole>;
  /** The column that gives a node its name. */
  readonly ids: Column | undefined;
}

/** Ports of the same role are usually consecutive. */
const maxPortDistance = 20;

/** `http` */
const clientRoleName = /http|client|api|rest/i;
/** `raft` */
const peerRoleName = /raft|peer|rpc|gossip|cluster/i;
/** A setting with the address of another service: `redis url` */
const dependencyPhrase = /redis|postgres|mongo|sql|\bdb|database|etcd|zk/;
/** `[":7001", ":7002"]` */
const bracketedList = /^[[{](.*)[\]}]$/;
/** A word that does not say what a port is for: `addr` */
const genericWord = /^(?:port|addr|address|url|urls|listen|bind|\d.*|)$/;
/** `node-1` */
const nodeName = /^[\w-]+$/;
/** `-i` */
const shortOption = /^-\w$/;

/**
 * `clientPorts` are the ports to which the examples send requests. `findOtherRoles` adds the ports
 * that the commands do not state.
 */
export function findLayout(
  allColumns: readonly Column[],
  clientPorts: readonly number[],
  findOtherRoles: (known: readonly PortRole[]) => readonly PortRole[],
): Layout {
  const roles: PortRole[] = [];
  const ownPorts = new Map<Column, PortRole>();
  const columns: Column[] = [];
  for (const column of allColumns) {
    const endpoints = column.cells.map((cell) =>
      cell !== undefined && isEndpointSetting(cell) ? parseEndpoint(cell.values.join()) : null,
    );
    const previous = columns.at(-1);
    if (refersToPeers(endpoints, roles) && column.style === 'positional') {
      // `server 7001 7002 7003`: the arguments after the node's own port are one list.
      const continuesList = previous?.name === '#peers';
      if (continuesList) columns.pop();
      columns.push(appendToList(continuesList ? previous : undefined, column));
      continue;
    }
    columns.push(column);
    if (!isOwnPort(column, endpoints) || refersToPeers(endpoints, roles)) continue;
    const same = roles.find((role) =>
      endpoints.some((each, at) => each?.port === (role.endpoints[at]?.port ?? NaN)),
    );
    const role = same ?? {
      name: nameRole(column.name, roles),
      endpoints: inferDefault(endpoints),
      isFirstInferred: endpoints[0] === null,
    };
    if (same === undefined) roles.push(role);
    ownPorts.set(column, role);
  }
  roles.push(
    ...findListedRoles(
      columns.filter((column) => !ownPorts.has(column)),
      roles,
    ),
  );
  roles.push(...findOtherRoles(roles));
  const rankRole = ({ name, endpoints }: PortRole): number => {
    if (endpoints.some((each) => clientPorts.includes(each?.port ?? NaN))) return 3;
    if (clientRoleName.test(name)) return 2;
    return peerRoleName.test(name) ? 0 : 1;
  };
  return {
    columns,
    roles: roles.toSorted((one, other) => rankRole(other) - rankRole(one)),
    ownPorts,
    ids: findIds(columns.filter((column) => !ownPorts.has(column))),
  };
}

/** If the first node uses its default port, that one usually precedes those of the others. */
function inferDefault(endpoints: PortRole['endpoints']): PortRole['endpoints'] {
  const [first, second, third] = endpoints;
  if (first !== null || !second || !third) return endpoints;
  return [{ ...second, port: 2 * second.port - third.port }, ...endpoints.slice(1)];
}

/** Lists each setting with its value in every command. */
export function listColumns(group: StartGroup): readonly Column[] {
  // The longest command has the best order: the first node often omits options.
  const settings = group
    .toSorted((one, other) => other.settings.length - one.settings.length)
    .flatMap((command) => command.settings);
  return [...Map.groupBy(settings, ({ name }) => name)].map(([name, [first]]) => ({
    name,
    style: first?.style ?? 'separate',
    cells: group.map((command) => command.settings.find((setting) => setting.name === name)),
  }));
}

function appendToList(list: Column | undefined, { cells }: Column): Column {
  const common = { name: '#peers', style: 'positional' } as const;
  return {
    ...common,
    cells: cells.map((cell, at) => ({
      ...common,
      values: [...(list?.cells[at]?.values ?? []), ...(cell?.values ?? [])],
    })),
  };
}

function isOwnPort({ name, cells }: Column, endpoints: PortRole['endpoints']): boolean {
  if (isPeerName(name) || endpoints.slice(cells.length > 1 ? 1 : 0).includes(null)) return false;
  const stated = endpoints.filter((each) => each !== null);
  if (cells.length === 1) return !dependencyPhrase.test(toPhrase(name));
  return new Set(stated.map(({ host, port }) => `${host}:${port}`)).size === stated.length;
}

/** Whether a command has an endpoint that belongs to another node. */
function refersToPeers(endpoints: PortRole['endpoints'], roles: readonly PortRole[]): boolean {
  return endpoints.some(
    (endpoint, at) =>
      endpoint !== null && roles.some((role) => ![-1, at].includes(findOwner(role, endpoint))),
  );
}

/** Returns the index of the node that has an endpoint in this role, or -1. */
export function findOwner({ endpoints }: PortRole, { host, port }: Endpoint): number {
  const exact = endpoints.findIndex((each) => each?.port === port && each.host === host);
  const samePort = endpoints.filter((each) => each?.port === port);
  return exact >= 0 || samePort.length !== 1 ? exact : endpoints.indexOf(samePort[0] ?? null);
}

/** Finds the role whose ports are nearest to that of an endpoint. */
export function findRole(roles: readonly PortRole[], { port }: Endpoint): PortRole | undefined {
  const measure = ({ endpoints }: PortRole): number =>
    Math.min(...endpoints.map((each) => Math.abs((each?.port ?? Infinity) - port)));
  return roles
    .filter((role) => measure(role) <= maxPortDistance)
    .toSorted((one, other) => measure(one) - measure(other))[0];
}

/** An endpoint inside a value such as `a=localhost:7001,b=localhost:7002`. */
export const endpointPattern = /(?:\w+:\/\/)?(?:(?<![\w.-])[\w.-]*:)?(?<![\w.-])\d{4,5}(?![\w.])/g;

/** Splits the values of a setting into the items of a list, each of which has an endpoint. */
export function splitList({ values }: Setting): { items: readonly string[]; separator: string } {
  const text = values.join(' ').replace(bracketedList, '$1');
  const separator = [';', ',', ' '].find((each) => text.includes(each)) ?? ',';
  const items = text.split(separator).map((item) => item.trim());
  return { items: items.every((item) => listEndpoints(item).length > 0) ? items : [], separator };
}

export function listEndpoints(item: string): readonly Endpoint[] {
  return (item.match(endpointPattern) ?? []).flatMap((text) => parseEndpoint(text) ?? []);
}

/** Finds ports that only a list of all nodes states, such as `--cluster :7001,:7002,:7003`. */
function findListedRoles(columns: readonly Column[], known: readonly PortRole[]): PortRole[] {
  const roles = [...known];
  for (const { name, cells } of columns) {
    const lists = cells.map((cell) => (cell === undefined ? [] : splitList(cell).items));
    const [items = []] = lists;
    if (items.length < 2 || lists.some((list) => list.join() !== items.join())) continue;
    if (!isPeerName(name) && items.length !== cells.length) continue;
    for (const [position, endpoint] of listEndpoints(items[0] ?? '').entries()) {
      if (findRole(roles, endpoint) !== undefined) continue;
      const endpoints = items.map((item) => listEndpoints(item)[position] ?? null);
      roles.push({ name: nameRole(name, roles), endpoints });
    }
  }
  return roles.slice(known.length);
}

/** Names a port after the setting that gives it, such as `raft` for `--raft-addr`. */
export function nameRole(setting: string, roles: readonly PortRole[]): string {
  const words = toPhrase(setting).split(' ');
  const name = words.findLast((word) => !genericWord.test(word)) ?? 'main';
  return roles.some((role) => role.name === name) ? `${name}${roles.length + 1}` : name;
}

function findIds(columns: readonly Column[]): Column | undefined {
  const candidates = columns.filter(({ name, cells }) => {
    const values = cells.map((cell) => cell?.values.join() ?? '');
    // One name may be repeated by mistake.
    const minDistinct = isIdName(name) && cells.length > 2 ? cells.length - 1 : cells.length;
    return values.every((value) => nodeName.test(value)) && new Set(values).size >= minDistinct;
  });
  return (
    candidates.find(({ name }) => isIdName(name)) ??
    candidates.find(
      ({ name, cells }) => cells.length > 1 && (name.startsWith('#') || shortOption.test(name)),
    )
  );
}
