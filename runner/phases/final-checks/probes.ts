import type { Node } from '../../../core/cluster/cluster.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import { messageOf } from '../../../core/message-of.ts';
import type { RunContext } from '../../run-context.ts';

/** `unsupported` is an operation that the system does not have, and must reject. */
export type ProbeKind = 'write' | 'read' | 'unsupported';

/** How one request to one node ended. */
export interface ProbeResult {
  /** `unanswered`: it timed out, or the node could not tell whether it took effect. */
  readonly status: 'served' | 'rejected' | 'unanswered';
  readonly error: string;
  readonly elapsedMs: number;
}

/** Sends single requests that are not recorded, on keys that no workload uses. */
export interface Prober {
  /** The kinds of requests that can be sent to this system. */
  readonly kinds: readonly ProbeKind[];
  send(node: Node, kind: ProbeKind): Promise<ProbeResult>;
  /**
   * Whether a failure after this time may be a timeout that is too short for the links and disks of
   * the run, estimated from the slowest request that was served.
   */
  mayBeSlow(elapsedMs: number): boolean;
}

export const probeTimeoutMs = 5000;
/** An error that took less time is a response, and not a timeout of the client or of a node. */
export const minTimeoutMs = 400;
/** A timeout counts only if it took this many times as long as the slowest success. */
export const minTimeoutRatio = 4;

/** Creates a prober for a bundled system. Each request has a new client and a new key. */
export function createProber({ test: { system, clock } }: Pick<RunContext, 'test'>): Prober {
  const { driver } = system;
  const has = (op: string): boolean => driver.operations.includes(op);
  const ops = {
    write: ['write', 'put', 'add'].find(has),
    read: ['read', 'get'].find(has),
    unsupported: ['add-and-get', 'txn', 'lookup'].find((op) => !has(op)),
  };
  let sent = 0;
  let slowestMs = 0;
  const invoke = async (node: Node, op: Op): Promise<Outcome> => {
    // Without the run's settings: a client with a session would hide a rejection by retrying.
    const options = { settings: {}, timeoutMs: probeTimeoutMs, clock, name: `probe of ${node.id}` };
    try {
      await using client = await driver.connect(node, options);
      return await client.invoke(op);
    } catch (error) {
      return { phase: 'fail', reason: 'unreachable', error: messageOf(error) };
    }
  };
  return {
    kinds: (['write', 'read', 'unsupported'] as const).filter((kind) => ops[kind] !== undefined),
    async send(node, kind) {
      const startNs = clock.nowNs();
      const [op, key] = [ops[kind] ?? kind, `probe-${++sent}`];
      const outcome = await invoke(node, { op, key, value: op === 'txn' ? [['r', key, null]] : 1 });
      const elapsedMs = (clock.nowNs() - startNs) / 1e6;
      if (outcome.phase === 'ok') {
        slowestMs = Math.max(slowestMs, elapsedMs);
        return { status: 'served', error: '', elapsedMs };
      }
      const status = outcome.reason === 'refused' ? 'rejected' : 'unanswered';
      return { status, error: outcome.error, elapsedMs };
    },
    mayBeSlow: (elapsedMs) => elapsedMs >= minTimeoutMs && elapsedMs < minTimeoutRatio * slowestMs,
  };
}
