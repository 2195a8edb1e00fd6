import type { Clock } from '../../core/time/clock.ts';
import type { Cluster, Node } from '../../core/cluster/cluster.ts';
import type { Key, Op, Outcome } from '../../core/history/event.ts';
import type { Settings } from '../../core/options/settings.ts';
import type { Client, System } from '../../core/system/system.ts';
import { waitForReadiness } from '../../runner/phases/readiness.ts';
import type { Session } from '../../runner/session.ts';
import { leaseMs } from '../../workloads/critical-sections.ts';
import type { TestFlags } from '../../plan/options.ts';
import { messageOf } from '../../core/failure.ts';
import { type Change, type Exchange, toExchanges } from './try-check.ts';

/** The cluster of `dtest try`. It has no other clients and no faults but those of the checks. */
export interface Trial {
  readonly system: System;
  readonly session: Session;
  readonly cluster: Cluster;
  /** The nodes that serve clients. */
  readonly clientNodes: readonly Node[];
  /** Whether the nodes reach each other through proxies, and therefore see other addresses than their own. */
  readonly usesProxies: boolean;
  readonly clock: Clock;
  readonly settings: Settings;
  readonly timeoutMs: number;
  /** How long a read is repeated while replicas may lag. Default: 5 s. */
  readonly settleMs?: number | undefined;
  /** The options of the system and of its guarantee. */
  readonly flags: TestFlags;
  /** Whether the system states that any value may be forgotten. */
  readonly isCache: boolean;
  /** How long an update may take to appear if its guarantee is eventual. */
  readonly maxLagMs: number;
  /** Why a fault cannot be injected here, as a clause, or null. */
  readonly whyUnsupported: (fault: string) => string | null;
  /** Returns an unused key, in the form that workloads use. */
  readonly freshKey: () => Key;
  /** Returns a key far above those of any run, which can be used before any key has been read. */
  readonly highKey: () => Key;
  /** If false, every key denotes the same object. */
  readonly hasKeys: boolean;
  /** Whether the client understands the response to a read of a missing key. */
  readonly readsAbsentKeys: boolean;
  /** Resolves with a trial of the same cluster whose client has one more change, if the file allows it. */
  readonly amend: (change: Change) => Promise<Trial | null>;
  readonly signal?: AbortSignal | undefined;
}

/** Above the keys of any run and below 2^31, for services that store keys as 32-bit integers. */
export const highKeys = { min: 2_010_000_000, max: 2_099_000_000 };

/** The outcome of an operation, and the node to which it was sent. */
export interface Attempt {
  readonly node: Node;
  readonly outcome: Outcome;
}

export function listExchanges(attempts: readonly Attempt[]): readonly Exchange[] {
  return attempts.flatMap(({ node, outcome }) => toExchanges(node, outcome));
}

export function connectClient(trial: Trial, node: Node): Promise<Client> {
  const { system, settings, timeoutMs, clock } = trial;
  return system.driver.connect(node, { settings, timeoutMs, clock });
}

/** Performs one operation with a new client. A failed connection is an outcome, as in a run. */
export async function invokeOnce(trial: Trial, node: Node, op: Op): Promise<Outcome> {
  try {
    await using client = await connectClient(trial, node);
    return await client.invoke(op);
  } catch (error) {
    return { phase: 'fail', reason: 'unreachable', error: `not connected: ${messageOf(error)}` };
  }
}

/** Reads a key that was never written. */
export function readMissing(trial: Trial, node: Node): Promise<Outcome> {
  return invokeOnce(trial, node, { op: 'read', key: trial.highKey(), value: null });
}

/** Returns an update of an unused key that the client supports, whatever its workload. */
export function createUpdate({ system, freshKey }: Trial, value: number): Op | undefined {
  const updates: readonly Op[] = [
    ...['write', 'append', 'add', 'enqueue'].map((op) => ({ op, value })),
    { op: 'add-and-get', value: 1 },
    { op: 'acquire', value: { leaseMs } },
    { op: 'generate', value: null },
  ];
  const update = updates.find(({ op }) => system.driver.operations.includes(op));
  return update && { ...update, key: freshKey() };
}

/**
 * The nodes with the leader first, if it is known, because the others may redirect their clients.
 */
export async function sortLeaderFirst({ system, clientNodes }: Trial): Promise<readonly Node[]> {
  const asked = clientNodes.map((node) => system.driver.inspect(node).catch((): null => null));
  const statuses = await Promise.all(asked);
  const leads = clientNodes.map((_, at) => statuses[at]?.role === 'leader');
  return [
    ...clientNodes.filter((_, at) => leads[at]),
    ...clientNodes.filter((_, at) => !leads[at]),
  ];
}

/** Waits for the nodes to be ready. Resolves with the reason if they are not, otherwise null. */
export async function whyNotReady(trial: Trial): Promise<string | null> {
  const { signal } = trial;
  try {
    await waitForReadiness(trial, trial.cluster, { signal });
    return null;
  } catch (error) {
    signal?.throwIfAborted();
    return messageOf(error);
  }
}

export const defaultSettleMs = 5000;
const pollIntervalMs = 100;

/**
 * Repeats a read for up to `settleMs`, since replicas may lag, until its outcome is accepted. Resolves
 * with the last outcome.
 */
export async function readUntil(
  trial: Trial,
  nodes: readonly Node[],
  key: Key,
  isWanted: (outcome: Outcome) => boolean,
): Promise<Outcome> {
  const endNs = trial.clock.nowNs() + (trial.settleMs ?? defaultSettleMs) * 1e6;
  for (;;) {
    let last: Outcome | undefined;
    for (const node of nodes) {
      const outcome = await invokeOnce(trial, node, { op: 'read', key, value: null });
      if (isWanted(outcome)) return outcome;
      // A response is more informative than a failure.
      if (last?.phase !== 'ok') last = outcome;
    }
    if (last === undefined) throw new Error('expected nodes to read from, got none');
    if (trial.clock.nowNs() > endNs) return last;
    await trial.clock.sleep(pollIntervalMs, trial.signal);
    trial.signal?.throwIfAborted();
  }
}
