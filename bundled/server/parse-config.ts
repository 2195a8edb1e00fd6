import type { Address } from '../../core/cluster/cluster.ts';
import type { HostConfig } from '../../core/protocol/host-config.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type TransportName, transportSetting } from '../../core/system/transport.ts';

/** The program's argument is invalid. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
}

/**
 * Parses the program's argument. Throws a `ConfigError` that names the invalid field. `peerPorts` are the
 * ports that other nodes connect to.
 */
export function parseConfig(argument: string | undefined, peerPorts = ['peer']): HostConfig {
  if (argument === undefined) fail('the argument', 'a HostConfig as JSON', undefined);
  const config = expectObject('the argument', parseJson(argument));
  const place = expectObject('place', config.place);
  const id = expectString('place.id', place.id);
  const nodes = expectArray('place.nodes', place.nodes).map((each) =>
    expectString('place.nodes', each),
  );
  if (!nodes.includes(id)) fail('place.nodes', `the node's own id ${id} among them`, nodes);
  if (new Set(nodes).size < nodes.length) fail('place.nodes', 'different names', nodes);
  const listen = parseAddresses('place.listen', place.listen, ['client', ...peerPorts, 'http']);
  return {
    protocol: expectString('protocol', config.protocol),
    place: {
      cluster: expectString('place.cluster', place.cluster),
      host: expectString('place.host', place.host),
      id,
      nodes,
      listen,
      peers: parsePeers(id, nodes, place.peers, peerPorts),
      dataDir: expectString('place.dataDir', place.dataDir),
      packageRoot: expectString('place.packageRoot', place.packageRoot),
      nodeBinary: expectString('place.nodeBinary', place.nodeBinary),
    },
    settings: expectStringRecord('settings', config.settings),
    seed: expectInteger('seed', config.seed, Number.MAX_SAFE_INTEGER),
    ...(config.transport === undefined ? {} : { transport: parseTransport(config.transport) }),
  };
}

function parseTransport(value: unknown): TransportName {
  const name = transportSetting.parse(String(value));
  return name ?? fail('transport', transportSetting.expected, value);
}

type Addresses = Readonly<Record<string, Address>>;

function parsePeers(
  self: NodeId,
  nodes: readonly NodeId[],
  value: unknown,
  ports: readonly string[],
): Readonly<Record<NodeId, Addresses>> {
  const peers = expectObject('place.peers', value);
  const others = nodes.filter((node) => node !== self);
  return Object.fromEntries(
    others.map((node) => [node, parseAddresses(`place.peers.${node}`, peers[node], ports)]),
  );
}

function parseAddresses(path: string, value: unknown, ports: readonly string[]): Addresses {
  const named = expectObject(path, value);
  return Object.fromEntries(
    ports.map((port) => {
      const address = expectObject(`${path}.${port}`, named[port]);
      const host = expectString(`${path}.${port}.host`, address.host);
      return [port, { host, port: expectInteger(`${path}.${port}.port`, address.port, 65_535) }];
    }),
  );
}

function parseJson(argument: string): unknown {
  try {
    return JSON.parse(argument) as unknown;
  } catch (cause) {
    throw new ConfigError(`expected the argument to be JSON, got ${String(cause)}`, { cause });
  }
}

function expectObject(path: string, value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    fail(path, 'an object', value);
  }
  return value as Readonly<Record<string, unknown>>;
}

function expectArray(path: string, value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : fail(path, 'a list', value);
}

function expectString(path: string, value: unknown): string {
  return typeof value === 'string' && value !== '' ? value : fail(path, 'a string', value);
}

function expectStringRecord(path: string, value: unknown): Readonly<Record<string, string>> {
  const named = expectObject(path, value);
  return Object.fromEntries(
    Object.entries(named).map(([name, each]) => [name, expectString(`${path}.${name}`, each)]),
  );
}

function expectInteger(path: string, value: unknown, max: number): number {
  const isValid = Number.isSafeInteger(value) && (value as number) >= 0 && (value as number) <= max;
  return isValid ? (value as number) : fail(path, `an integer from 0 to ${max}`, value);
}

function fail(path: string, expected: string, got: unknown): never {
  const shown = got === undefined ? 'nothing' : JSON.stringify(got).slice(0, 200);
  throw new ConfigError(
    `expected ${path} to be ${expected}, got ${shown}; the program takes one argument, ` +
      'a HostConfig (core/protocol/host-config.ts) as JSON',
  );
}
