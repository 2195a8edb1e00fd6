import { execa } from 'execa';
import type { Node } from '../../core/cluster/cluster.ts';
import { type NodeId, nodeIds } from '../../core/cluster/node-id.ts';
import type { FaultActions, ExistingCluster } from '../../core/system/system.ts';
import { parseCommand } from './commands.ts';
import type { NodeAction, SystemDefinition } from './definition.ts';
import type { Directory } from './directory.ts';
import { parseAddress, toPeer, listPorts } from './nodes.ts';
import type { ExistingNode } from './peer.ts';
import type { TlsOptions } from './tls-options.ts';

/**
 * Builds an existing cluster from the definition's addresses and fault hooks. Returns undefined if
 * it has no addresses.
 */
export function createExistingCluster(
  definition: SystemDefinition<unknown>,
  { complete }: Directory,
): ExistingCluster | undefined {
  const { addresses: at, cut } = definition;
  if (at === undefined) return undefined;
  const places = listExistingNodes(at);
  const [port] = listPorts(definition);
  const ids = places.map(({ id }) => id);
  const describeNode = ({ id, addresses }: Node): ExistingNode =>
    complete(toPeer(id, addresses, ids));
  const actions: FaultActions = {
    ...createNodeActions(definition, describeNode),
    ...(cut === undefined
      ? {}
      : {
          async cut(links, nodes) {
            const peers = new Map(nodes.map((node) => [node.id, describeNode(node)]));
            const ends = links.flatMap(({ from, to }) => {
              const one = peers.get(from);
              const other = peers.get(to);
              return one === undefined || other === undefined ? [] : [{ from: one, to: other }];
            });
            await callHook('cut', () => cut(ends));
          },
        }),
  };
  const nodes = places.map(({ address }) => ({ [port?.name ?? 'port']: parseAddress(address) }));
  return { nodes, actions };
}

/** Lists the nodes in order, each with its ID, name and address. */
export function listExistingNodes(
  at: NonNullable<SystemDefinition['addresses']>,
): readonly { readonly id: NodeId; readonly name: string; readonly address: string }[] {
  const isNamed = !Array.isArray(at);
  const entries = Object.entries(at as Readonly<Record<string, string>>);
  return nodeIds(entries.length).map((id, index) => {
    const [name = id, address = ''] = entries[index] ?? [];
    return { id, name: isNamed ? name : id, address };
  });
}

/** Returns the TLS options of a system, or undefined if it does not use TLS. */
export function findTlsOptions({
  tls,
  addresses = [],
}: SystemDefinition<unknown>): TlsOptions | undefined {
  const all = listExistingNodes(addresses).map(({ address }) => address.trim().toLowerCase());
  if (!tls && !all.some((address) => address.startsWith('https://'))) return undefined;
  if (all.some((address) => address.startsWith('http://'))) {
    throw new Error(
      'expected all nodes to use TLS or none, got an http:// URL in `addresses` together with `tls` or an https:// URL',
    );
  }
  return typeof tls === 'object' ? tls : {};
}

const hookNames = ['kill', 'start', 'pause', 'resume'] as const;

type DescribeNode = (node: Node) => ExistingNode;

function createNodeActions(
  definition: SystemDefinition<unknown>,
  describeNode: DescribeNode,
): FaultActions {
  const given = hookNames.flatMap((name) => {
    const action = definition[name];
    return action === undefined
      ? []
      : [[name, (node: Node) => runHook(name, action, describeNode(node))] as const];
  });
  return Object.fromEntries(given);
}

const deadlineMs = 60_000;

/** Calls a hook with a deadline, so that one that hangs cannot prevent the cluster from being healed. */
async function callHook<Result>(name: string, hook: () => Result): Promise<Awaited<Result>> {
  const deadline = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    deadline.reject(
      new Error(
        `expected the \`${name}\` hook to finish within ${deadlineMs / 1000} s, but it did not`,
      ),
    );
  }, deadlineMs);
  try {
    return await Promise.race([hook(), deadline.promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** Runs a hook: a function, or a command without a shell. */
async function runHook(hook: string, action: NodeAction, node: ExistingNode): Promise<void> {
  if (typeof action === 'function') {
    await callHook(hook, () => action(node));
    return;
  }
  const placeholders: Readonly<Record<string, string>> = {
    name: node.name,
    id: node.id,
    index: String(node.index),
    host: node.host,
    port: String(node.port),
    address: node.address,
  };
  const [file = '', ...rest] = parseCommand(action).map((word) =>
    word.replaceAll(/\{(\w+)\}/g, (whole, name: string) => placeholders[name] ?? whole),
  );
  await execa(file, rest, { timeout: deadlineMs });
}
