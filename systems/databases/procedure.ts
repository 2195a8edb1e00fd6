import { setTimeout as sleep } from 'node:timers/promises';
import type { FaultCluster, FaultNode } from '../../core/faults/fault-cluster.ts';
import type { Fault, Nemesis } from '../../core/faults/nemesis.ts';
import type { Peer } from '../custom/peer.ts';

/** A node that a fault can both connect to and control. */
export type Member = Peer & { readonly node: FaultNode };

interface ProcedureContext {
  /** The leader, or a random node if the procedure needs no leader. */
  readonly target: Member;
  readonly others: readonly Member[];
}

interface Procedure extends Pick<Nemesis, 'name' | 'summary'> {
  /** Whether the fault is skipped while no leader is known. */
  readonly needsLeader: boolean;
  readonly inject: (context: ProcedureContext) => Promise<unknown>;
  readonly heal?: (context: ProcedureContext) => Promise<unknown>;
}

/**
 * Wraps an administrative procedure on one node as a fault that tests can inject. It needs several
 * nodes, and is injected only while no other fault is active.
 */
export function defineProcedure({ name, summary, needsLeader, inject, heal }: Procedure): Nemesis {
  return {
    name,
    summary,
    variants: [needsLeader ? 'leader' : 'one'],
    unsupportedReason: ({ nodes }) =>
      nodes.length > 1 ? null : 'it needs several nodes; try --nodes 3',
    choose(variant, { nodes, leader, afflicted: faulted, rng }) {
      const target = needsLeader ? leader : rng.pick(nodes);
      if (target === undefined || faulted.size > 0) return null;
      const fault = { kind: name, variant, targets: [target], alone: true, data: {} };
      return { ...fault, summary: `${name} of ${target}` };
    },
    async inject(fault, cluster) {
      await inject(createContext(fault, cluster));
      return { effect: fault.summary };
    },
    async heal(fault, cluster) {
      await heal?.(createContext(fault, cluster));
      return {};
    },
  };
}

function createContext({ targets }: Fault, { nodes }: FaultCluster): ProcedureContext {
  const members = nodes.map(toMember);
  const target = members.find(({ id }) => targets.includes(id));
  if (target === undefined)
    throw new Error(`expected a node of the cluster, got ${targets.join()}`);
  return { target, others: members.filter((each) => each !== target) };
}

function toMember(node: FaultNode, index: number): Member {
  const addresses = Object.entries(node.addresses);
  const { host = '', port = 0 } = addresses[0]?.[1] ?? {};
  const ports = Object.fromEntries(addresses.map(([name, each]) => [name, each.port]));
  const address = `${host}:${port}`;
  return { id: node.id, index, host, port, ports, address, url: `http://${address}`, node };
}

/** Pauses or resumes nodes, one after the other. */
export async function signalAll(
  members: readonly Member[],
  action: 'pause' | 'resume',
): Promise<void> {
  for (const { node } of members) {
    if (node[action] === undefined)
      throw new Error(`expected ${node.id} to be pausable, it is not`);
    await node[action]();
  }
}

const deadlineMs = 120_000;

/**
 * Polls until the condition is true. An error counts as false, since the server may still be
 * starting.
 */
export async function waitFor(what: string, condition: () => Promise<boolean>): Promise<void> {
  const timeout = sleep(deadlineMs, false, { ref: false });
  let cause: unknown;
  for (const endMs = performance.now() + deadlineMs; performance.now() < endMs;) {
    try {
      if (await Promise.race([condition(), timeout])) return;
    } catch (error) {
      cause = error;
    }
    await sleep(200);
  }
  throw new Error(`expected ${what} within ${deadlineMs / 1000} s`, { cause });
}
