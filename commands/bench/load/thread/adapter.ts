import type { Node } from '../../../../core/cluster/cluster.ts';
import type { Entry } from '../../../../core/history/entries.ts';
import type { Op, Outcome } from '../../../../core/history/event.ts';
import type { LoadClient, LoadTarget } from '../../../../core/system/load-client.ts';
import type { Client, System, LoadClientOptions } from '../../../../core/system/system.ts';
import { maskSecrets } from '../../../../core/secrets/mask.ts';
import { discoverInSettings } from '../../../../core/options/settings.ts';
import type { LoadJob } from '../job.ts';
import { keyOperationsOf } from '../key-operations.ts';

/** A load client that may also scan. Only the adapter does. */
export interface GeneratorClient extends LoadClient {
  /** Reads the keys from `first` to `last`. If that succeeds, `onFound` is called with them just before `onEnd`. */
  scan?(
    first: string,
    last: string,
    onFound: (found: ReadonlyMap<string, string | null>) => void,
  ): void;
}

/**
 * Creates a client for the load generator: the system's low-overhead one if it has one, and
 * otherwise an adapter around its ordinary client.
 */
export function loadClient(
  system: System,
  target: LoadTarget,
  options: LoadClientOptions,
): GeneratorClient {
  return system.driver.createLoadClient?.(target, options) ?? adaptClient(system, target, options);
}

/** Tells this thread's driver about the cluster. The addresses of `targets` may change later. */
export function adoptCluster(system: System, job: LoadJob, targets: readonly LoadTarget[]): void {
  if (job.cluster === undefined) return;
  const all = job.cluster.nodes.map((node) => targets.find(({ id }) => id === node.id) ?? node);
  system.driver.adoptCluster?.(all.map(getNode), job.cluster.known);
}

/** A driver recognizes the nodes of a cluster by their identity. */
const nodesByTarget = new WeakMap<LoadTarget, Node>();

function getNode(target: LoadTarget): Node {
  const node = nodesByTarget.get(target) ?? addressOnlyNode(target);
  nodesByTarget.set(target, node);
  return node;
}

/** The operation in flight. The result of an abandoned attempt is ignored. */
interface Attempt {
  readonly isRead: boolean;
  readonly onFound?: (found: ReadonlyMap<string, string | null>) => void;
}

function adaptClient(
  system: System,
  target: LoadTarget,
  options: LoadClientOptions,
): GeneratorClient {
  const { onEnd } = options;
  // Each thread has its own set of secrets.
  discoverInSettings(system.settings, options.settings);
  const [read, write] = keyOperationsOf(system);
  let connected: Promise<Client> | null = null;
  let current: Attempt | null = null;

  const disconnect = (): void => {
    connected?.then((client) => client[Symbol.asyncDispose]()).catch(ignore);
    connected = null;
  };
  const end = (attempt: Attempt, outcome: Outcome): void => {
    if (current !== attempt) return;
    current = null;
    if (outcome.phase !== 'ok') onEnd(outcome.phase, null, outcome.reason, outcome.error);
    else if (attempt.onFound === undefined)
      onEnd('ok', attempt.isRead ? textOf(outcome.value) : null, null, null);
    else {
      const entries = outcome.value as readonly Entry[];
      attempt.onFound(new Map(entries.map(([key, value]) => [key, textOf(value)])));
      onEnd('ok', null, null, null);
    }
  };
  const begin = (attempt: Attempt, op: Op): void => {
    current = attempt;
    connected ??= system.driver.connect(getNode(target), options);
    connected.then(
      async (client) => {
        // The attempt may have timed out while connecting.
        if (current === attempt) end(attempt, await client.invoke(op));
      },
      (error: unknown) => {
        connected = null;
        const why = maskSecrets((error as Error).message);
        end(attempt, { phase: 'fail', reason: 'unreachable', error: why });
      },
    );
  };
  return {
    read: (key) => begin({ isRead: true }, { op: read, key, value: null }),
    write: (key, value) => begin({ isRead: false }, { op: write, key, value }),
    scan: (key, last, onFound) =>
      begin({ isRead: true, onFound }, { op: 'scan', key, value: last }),
    abandon(error) {
      if (current === null) return;
      const attempt = current;
      disconnect();
      end(attempt, { phase: attempt.isRead ? 'fail' : 'info', reason: 'timeout', error });
    },
    close() {
      current = null;
      disconnect();
    },
  };
}

/** Returns the result of a read as the load generator gets it. */
export function textOf(value: unknown): string | null {
  return value === null || typeof value === 'string' ? value : JSON.stringify(value);
}

/** Creates a node that has only addresses. Load threads cannot control processes. */
function addressOnlyNode(target: LoadTarget): Node {
  const reject = (): Promise<never> =>
    Promise.reject(
      new Error(`expected only requests to ${target.id}; a load thread cannot control its process`),
    );
  return {
    id: target.id,
    workspace: target.workspace,
    get addresses() {
      return target.addresses;
    },
    start: reject,
    kill: reject,
    isRunning: reject,
    logs: reject,
  };
}

function ignore(): void {
  // Errors from closing a discarded connection do not matter.
}
