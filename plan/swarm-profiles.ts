import type { CompleteNemesis } from '../core/faults/complete-nemesis.ts';
import type { Rng } from '../core/math/rng.ts';
import type { Plan } from '../core/run/run.ts';
import { randomEnvironment } from '../worlds/simulator/environment.ts';
import { getNodeKind, type NodePlan } from '../core/cluster/world-traits.ts';

/** The client load of a run. */
export type Load = Pick<Plan, 'concurrency' | 'rate' | 'keys' | 'readRatio'>;

export const defaultLoad: Load = { concurrency: 10, rate: 0, keys: 5, readRatio: 0.5 };

/** A simulated program computes in no time, so a closed loop would send millions of operations. */
export function getDefaultLoad(plan: NodePlan): Load {
  return getNodeKind(plan) === 'program' ? { ...defaultLoad, rate: 50 } : defaultLoad;
}

/** The values from which one kind of swarm seed chooses. */
export interface SwarmProfile {
  readonly nodes: readonly number[];
  readonly timeoutsMs: readonly number[];
  readonly intervalsMs: readonly number[];
  /** Default: that of the command. */
  readonly timeMs?: number;
  /** Default: that of the command. */
  readonly opsPerKey?: readonly number[];
  /** The seed chooses one fault for each of these predicates, and no other faults. */
  readonly fewFaults?: readonly ((nemesis: CompleteNemesis, variant: string) => boolean)[];
  /** The seed has this fault and no other, if `all` includes its kind. */
  readonly onlyFault?: Readonly<Record<'kind' | 'variant', string>>;
  /** The faults that a seed leaves out unless `fewFaults` chooses them. Default: none. */
  readonly omits?: (nemesis: CompleteNemesis, variant: string) => boolean;
  /**
   * Whether half of the settings get their extreme values, and `fewFaults` may also choose opt-in
   * variants and administrative requests. Default: false.
   */
  readonly isFocused?: boolean;
  /** Ends the main phase after this many operations. Default: no limit. */
  readonly ops?: number;
  /** Whether batches are so small that operations queue on slow links. Default: false. */
  readonly hasSmallBatches?: boolean;
  /** Whether some nodes begin as spares, and most faults change the members. Default: false. */
  readonly changesMembers?: boolean;
  /** Whether the system runs with its least redundancy. Default: false. */
  readonly hasMinimalRedundancy?: boolean;
  /**
   * If the program takes texts, every seed writes them: up to a size that it draws, or in all sizes.
   * Default: only some seeds do.
   */
  readonly texts?: 'some sizes' | 'all sizes';
  load(rng: Rng): Load;
  /** Chooses one of the candidate values, or undefined for the default. */
  setting(values: readonly string[], rng: Rng, name: string): string | undefined;
}

export const narrowProfile: SwarmProfile = {
  nodes: [3, 3, 4, 5],
  timeoutsMs: [500, 2000, 10_000],
  intervalsMs: [300, 1000, 2500, 5000],
  load: () => defaultLoad,
  setting: (values, rng) => (rng.float() < 0.5 ? rng.pick(values) : undefined),
};

/** Faults follow each other closely, because idle time costs heartbeats and finds nothing. */
const mixed: SwarmProfile = {
  nodes: [3, 3, 3, 4, 5],
  timeoutsMs: [200, 500, 500, 2000, 10_000],
  intervalsMs: [200, 300, 500, 1000, 2500],
  load: pickLoad,
  setting: (values, rng) => (rng.float() < 0.7 ? rng.pick(values) : undefined),
};

/**
 * Short timeouts, small batches and many clients on one key together, which independent choices
 * rarely give.
 */
const tight: SwarmProfile = {
  ...mixed,
  timeoutsMs: [200],
  hasSmallBatches: true,
  load: () => ({ concurrency: 30, rate: 100, keys: 1, readRatio: 0.5 }),
  setting: preferSmallest,
};

/**
 * A stale read needs a new leader that writes quickly while the old one is still running. So
 * timeouts are short, sizes stay large, and no node is killed.
 */
const split: SwarmProfile = {
  ...tight,
  intervalsMs: [500, 500, 1000],
  hasSmallBatches: false,
  fewFaults: [
    ({ requires: { cutsLinks }, selection: { leaderVariant: atLeader } }, variant) =>
      cutsLinks && [atLeader, 'lag'].includes(variant),
    ({ requires: { cutsLinks } }) => cutsLinks,
  ],
  setting(values, rng, name) {
    const isSize = !name.endsWith('Ms') && !Number.isNaN(smallestOf(values));
    return isSize ? undefined : preferSmallest(values, rng);
  },
};

/**
 * Nodes miss many writes, and leaders fail before they have caught up. Batches are small and logs
 * stay long, so catching up takes longer than any timeout.
 */
const backlog: SwarmProfile = {
  nodes: [5],
  timeoutsMs: [500],
  intervalsMs: [2500],
  hasSmallBatches: true,
  fewFaults: [
    (_, variant) => variant === 'minority',
    (_, variant) => variant === 'leader' || variant === 'all',
  ],
  load: () => ({ concurrency: 10, rate: 50, keys: 5, readRatio: 0.1 }),
  setting: (values, rng, name) =>
    name.endsWith('Entries') ? undefined : preferSmallest(values, rng),
};

/**
 * Half of the nodes leave repeatedly under a light load, so that the others keep repairing their
 * routes.
 */
const turnover: SwarmProfile = {
  ...mixed,
  intervalsMs: [500, 1000],
  fewFaults: [(_, variant) => variant === 'minority'],
  load: () => ({ concurrency: 3, rate: 17, keys: 5, readRatio: 0.5 }),
  setting: preferSmallest,
};

/**
 * Several hundred operations per second for a second or two. Requests then share batches, overtake
 * each other and are in flight at every fault.
 */
const burst: SwarmProfile = {
  ...mixed,
  nodes: [3, 3, 3, 5],
  intervalsMs: [150, 300],
  ops: 600,
  load: (rng) => ({
    concurrency: rng.pick([10, 30]),
    rate: rng.pick([300, 600]),
    keys: rng.pick([1, 2, 5]),
    readRatio: rng.pick([0.2, 0.5]),
  }),
};

/** No spare copy repairs what a node loses, so a single lost write is visible. */
const minimal: SwarmProfile = { ...mixed, nodes: [3], ops: 400, hasMinimalRedundancy: true };

/** Old and new members can form disjoint majorities only if spare nodes join. */
const reconfiguration: SwarmProfile = {
  ...mixed,
  nodes: [5],
  intervalsMs: [500, 1000],
  changesMembers: true,
};

/** Matches faults by their names in `--nemesis`: a kind, or a kind with a variant. */
export function anyOf(
  ...names: readonly string[]
): (nemesis: CompleteNemesis, variant: string) => boolean {
  return ({ name }, variant) => names.includes(name) || names.includes(`${name}:${variant}`);
}

/** Faults that wait for a coverage point, whichever other fault leads a node there. */
const atCoveragePoint = anyOf('ambush:cut-off', 'ambush:sync', 'power:in-the-act');

const focused: SwarmProfile = {
  ...mixed,
  intervalsMs: [300, 500],
  ops: 600,
  hasSmallBatches: true,
  isFocused: true,
};

/**
 * Lists the profiles that reach what independent choices rarely do. Most repeat one fault that starts
 * a transition, and another that interrupts it.
 */
export function listFocusedProfiles(maySingleNodeRun: boolean): readonly SwarmProfile[] {
  const limits = { ...burst, hasSmallBatches: true, isFocused: true };
  const restarts = {
    ...focused,
    nodes: maySingleNodeRun ? [1, 3, 3, 5] : [3, 3, 5],
    intervalsMs: [500, 1000],
    fewFaults: [anyOf('kill:all', 'power:all'), anyOf('ambush:files', 'power:after-syncing')],
  };
  const transfers = {
    ...focused,
    fewFaults: [anyOf('transfer'), anyOf('ambush:cut-off'), atCoveragePoint],
  };
  const memberChanges = {
    ...reconfiguration,
    ...focused,
    nodes: reconfiguration.nodes,
    intervalsMs: reconfiguration.intervalsMs,
    fewFaults: [
      anyOf('membership'),
      anyOf('membership:halfway', 'membership:churn'),
      atCoveragePoint,
    ],
  };
  // A leader that is cut off keeps appending entries, which its successor truncates.
  const truncations = {
    ...focused,
    intervalsMs: [500, 1000],
    fewFaults: [anyOf('partition:isolate-leader'), atCoveragePoint],
  };
  return [limits, restarts, transfers, memberChanges, truncations];
}

/** Lists the profiles that a system with campaign hints gets in addition to `listWideProfiles`. */
export function listAddedProfiles(defaultNodes: number): readonly SwarmProfile[] {
  const nodes = defaultNodes > 5 ? [3, 5, defaultNodes] : minimal.nodes;
  return [burst, reconfiguration, { ...minimal, nodes }];
}

/**
 * Lists the profiles of cluster size and load from which `--swarm wide` (randomized test options)
 * picks one. Systems that default to more than five nodes, such as DHTs, show some bugs only with
 * dozens; for the others, the `split` profile needs fast links and `backlog` slow ones.
 */
export function listWideProfiles(seed: number, defaultNodes: number): readonly SwarmProfile[] {
  if (defaultNodes > 5) {
    const dozens = 4 * defaultNodes;
    const nodes = [...mixed.nodes, defaultNodes, defaultNodes, dozens];
    const usual = [mixed, mixed, tight, backlog].map((profile) => ({ ...profile, nodes }));
    return [...usual, { ...turnover, nodes: [dozens] }];
  }
  const [, maxDelayMs] = randomEnvironment(seed).network.delayMs;
  const fitting = maxDelayMs > 10 ? backlog : split;
  return [mixed, mixed, tight, fitting, fitting];
}

/** Picks the smallest value four times out of five, or any value if they are not numbers. */
function preferSmallest(values: readonly string[], rng: Rng): string {
  const least = smallestOf(values);
  return Number.isNaN(least) || rng.float() < 0.2 ? rng.pick(values) : String(least);
}

function smallestOf(values: readonly string[]): number {
  return Math.min(...values.map(Number));
}

/**
 * A seed's cost grows with its operations. Waiting clients choose their next operation in advance,
 * so many clients at a low rate would compare with values that are seconds old.
 */
function pickLoad(rng: Rng): Load {
  const paces = [
    { concurrency: 3, rate: 17 },
    { concurrency: 5, rate: 50 },
    { concurrency: 10, rate: 50 },
    { concurrency: 30, rate: 100 },
  ];
  return {
    ...rng.pick(paces),
    keys: rng.pick([1, 5, 20]),
    readRatio: rng.pick([0.1, 0.5, 0.5, 0.9]),
  };
}
