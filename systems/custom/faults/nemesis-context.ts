import type { LinkImpairments } from '../../../core/cluster/cluster.ts';
import type { DataFiles } from '../../../core/cluster/real-node.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { NamedNode, SetupTarget } from '../peer.ts';

export const faultAbilities = ['kill', 'pause', 'wipe', 'files', 'exec', 'cut', 'impair'] as const;

/** A group of actions that a custom fault declares in `uses`. */
export type FaultAbility = (typeof faultAbilities)[number];

/** The argument of a custom fault's `inject` and `heal`. Its actions end with that call. */
export interface NemesisContext {
  /** Waits on the run's clock, which is virtual in the simulator. Rejects if `signal` aborts. */
  readonly sleep: (delayMs: number) => Promise<void>;
  /** @internal The time since the hook was called, on the same clock. */
  readonly nowMs: () => number;
  /** The nodes chosen for this injection. Only these can be killed, paused or changed. */
  readonly targets: readonly NemesisNode[];
  /** All nodes of the cluster. */
  readonly nodes: readonly NemesisNode[];
  /** Asks the nodes for the current leader. Resolves with undefined if none claims to lead. */
  readonly findLeader: () => Promise<NemesisNode | undefined>;
  /** Cuts exactly these directed links, and restores all others. Needs `uses: ['cut']`. */
  readonly cut: (links: readonly NodePair[]) => Promise<void>;
  /** Impairs exactly these directed links, as in `{ delayMs: 200 }`. Needs `uses: ['impair']`. */
  readonly impair: (
    links: readonly NodePair[],
    impairments: Partial<LinkImpairments>,
  ) => Promise<void>;
  /** Random choices that the run's seed determines. */
  readonly rng: Rng;
  /** Aborts when the call has timed out, or the user interrupts an injection. */
  readonly signal: AbortSignal;
}

export type NodePair = Readonly<Record<'from' | 'to', Pick<NamedNode, 'id'>>>;

/** A node as `defineNemesis` sees it. dtest records each action, and undoes it after `heal`. */
export interface NemesisNode extends SetupTarget {
  /** Kills the node with SIGKILL. Needs `uses: ['kill']`. */
  readonly kill: () => Promise<void>;
  /** Starts the node if it is not running. Needs `kill`, `wipe` or `files` in `uses`. */
  readonly start: () => Promise<void>;
  /** Suspends its processes. Needs `uses: ['pause']`. */
  readonly pause: () => Promise<void>;
  readonly resume: () => Promise<void>;
  /** Kills the node and erases its data directory. Needs `uses: ['wipe']`. */
  readonly wipe: () => Promise<void>;
  /**
   * Runs a program in the node's container, or locally with its network, directory and environment.
   * Resolves with the output, and rejects unless the exit code is 0. Needs `uses: ['exec']`.
   */
  readonly exec: (command: string | readonly string[]) => Promise<string>;
  /** Its data directory. Needs `uses: ['files']`. */
  readonly files: DataFiles;
  /** Resolves when the node passes its readiness check. Rejects if it is not running. */
  readonly waitUntilReady: () => Promise<void>;
}
