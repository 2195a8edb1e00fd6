// The kinds of seeds in a campaign on a simulated program.
//
// A bug often needs a particular pair of faults together with a suitable load, which independent
// choices rarely give. Each profile therefore aims at one family of bugs, and a seed draws one profile.
// A profile with more weight finds its bugs in fewer seeds, at the expense of all others. The weights
// and the lists of values are heuristics, and no verdict depends on them.
//
// dtest cannot change a program's timeouts, so times and rates are multiples of the time that its
// elections take (measure-program.ts). A fault that is much shorter than an election causes no
// failover, and one that is much longer only adds heartbeats to simulate.
import { isScripted } from '../core/faults/ambush.ts';
import { handoverVariant } from '../core/faults/handover.ts';
import type { CompleteNemesis } from '../core/faults/complete-nemesis.ts';
import type { System } from '../core/system/system.ts';
import { hasAllFaults, namesFault } from './nemesis-choice.ts';
import { countClientNodes, echoClientsPerNode, hasDefaultHandovers } from './plan-handovers.ts';
import { type SwarmProfile, anyOf, narrowProfile } from './swarm-profiles.ts';

/**
 * The length of a run, in elections. With a fault every one to three elections, several faults fit
 * into it.
 */
const electionsPerRun = 16;
/**
 * Lower limits for a program with quick elections. It also has timers that do not scale with them,
 * and so does TCP.
 */
const minTimeMs = 8000;
const minTimeoutMs = 300;
/**
 * The limits of a scaled rate, in operations per second. A seed's CPU time grows with its
 * operations, and too few of them show no anomaly.
 */
const rates = { min: 5, max: 200 };

const isElectionAmbush = ({ name }: CompleteNemesis, variant: string): boolean =>
  name === 'ambush' && isScripted(variant);
const isCrash = anyOf('ambush:kill', 'ambush:power');
/** Within one fault, these restart nodes again and again. */
const restartsOften = anyOf(
  'ambush:kill',
  'ambush:power',
  'power:after-sending',
  'power:after-syncing',
);
/** No other node can move on while a single one is paused. */
const needsPeers = anyOf('pause', 'ambush:pause', 'ambush:isolate');

export interface ProgramSwarmOptions {
  readonly nodes: number;
  readonly electionMs: number;
  /** The value of `--nemesis`. */
  readonly nemesis?: string | undefined;
  /** Whether a start of the program costs more than a run, as for a JVM. Default: false. */
  readonly hasCostlyStarts?: boolean | undefined;
  /** Whether the program makes no storage call at which a fault could be injected. Default: false. */
  readonly hasNoDataFiles?: boolean | undefined;
  /** Whether it is the seed's turn to sweep the kinds of storage calls. Default: false. */
  readonly isSweep?: boolean | undefined;
}

/** Lists the kinds of seeds that can affect a system. One that is listed twice is drawn twice as often. */
export function listProfilesForProgram(
  system: System,
  options: ProgramSwarmOptions,
): readonly SwarmProfile[] {
  const { nodes, nemesis = 'all', hasCostlyStarts = false } = options;
  const handovers = createHandoverProfile(system, options);
  if (namesFault(nemesis, 'ambush:handover')) return [handovers];
  if (options.isSweep === true && options.hasNoDataFiles !== true && hasAllFaults(nemesis))
    return [createSweepProfile(system, options)];
  const others = listOtherProfiles(system, options);
  // Such a node may be neither cut off nor restarted, and a stall acts only if it has several threads.
  if (nodes === 1 && system.traits.isInMemory)
    return others.map((profile) => ({
      ...profile,
      fewFaults: [anyOf('pause'), anyOf('ambush:stall')],
    }));
  if (!hasDefaultHandovers(system, nodes, nemesis)) return others;
  // A quarter of the seeds, or an eighth if their many restarts are costly.
  const count = Math.round(others.length / (hasCostlyStarts ? 7 : 3));
  return [...others, ...Array.from({ length: count }, () => handovers)];
}

function listOtherProfiles(system: System, options: ProgramSwarmOptions): readonly SwarmProfile[] {
  const { driver } = system;
  const { nodes, electionMs, nemesis = 'all', hasCostlyStarts = false, hasNoDataFiles } = options;
  const { toMs, timeMs } = createScale(electionMs);
  const mixed = createMixedProfile(driver, options);
  // The second fault causes the elections and the catching up that the first one interrupts.
  const crashes: SwarmProfile = {
    ...mixed,
    fewFaults: [
      anyOf('ambush:kill', 'ambush:power', 'power:after-sending'),
      anyOf('partition:isolate-leader', 'power:all'),
    ],
  };
  // What a failed write or sync has left behind shows only after a restart.
  const disks: SwarmProfile = {
    ...mixed,
    fewFaults: [anyOf('disk'), anyOf('power:all', 'ambush:power', 'kill:one')],
  };
  const stalls: SwarmProfile = {
    ...mixed,
    intervalsMs: [toMs(1)],
    fewFaults: [anyOf(nodes === 1 ? 'ambush:stall' : 'ambush:isolate'), anyOf('ambush:stall')],
  };
  // Readers share a store's caches, which matters once its data fills several blocks. An update that
  // waits for a stalled reader often keeps out all others, so there are few.
  const readers: SwarmProfile = {
    ...stalls,
    texts: 'some sizes',
    load: () => ({ concurrency: 15, rate: rates.max, keys: 200, readRatio: 0.8 }),
  };
  const long = createLongProfile(mixed, electionMs);
  const [calls, failedCalls] = listStorageProfiles(long, electionMs);
  // Only the longest values bypass a program's buffers, and a full disk can then cut one write short.
  const failedLongWrites: SwarmProfile = {
    ...failedCalls,
    texts: 'all sizes',
    fewFaults: [anyOf('disk:full'), anyOf('ambush:power')],
  };
  // Frequent restarts keep some programs from their snapshots, and a power loss would reach the steps of one
  // before an error does. Without any kill, a store that refuses writes after an error would not be restarted.
  const failedSnapshots: SwarmProfile = {
    ...long,
    intervalsMs: [3, 5].map(toMs),
    opsPerKey: [5, 5, 200],
    fewFaults: [anyOf('disk:sync-error'), anyOf('kill:one')],
  };
  // Most loads are chosen for other faults, and write too little to reach a snapshot.
  if (namesFault(nemesis, 'disk')) return [disks, failedCalls, failedSnapshots, failedSnapshots];
  // If starts cost more CPU time than the rest of a run, a longer run gets more out of the first
  // start of each node, and the `sparse` seeds need few others.
  const lengthen = (profile: SwarmProfile): SwarmProfile =>
    hasCostlyStarts ? { ...profile, timeMs: 2 * timeMs } : profile;
  const sparse: SwarmProfile = {
    ...lengthen(mixed),
    intervalsMs: [4, 8, 12].map(toMs),
    omits: (...fault) => restartsOften(...fault) || mixed.omits?.(...fault) === true,
  };
  // The weight of each profile for a usual program, and for one whose starts are costly.
  const profiles = [
    { profile: mixed, usual: 2, ifCostly: 0 },
    { profile: sparse, usual: 0, ifCostly: 5 },
    { profile: crashes, usual: 2, ifCostly: 1 },
    { profile: disks, usual: 1, ifCostly: 1 },
    { profile: lengthen(stalls), usual: 1, ifCostly: 1 },
    { profile: lengthen(nodes === 1 ? readers : stalls), usual: 1, ifCostly: 1 },
    { profile: long, usual: 1, ifCostly: 0 },
    { profile: calls, usual: 1, ifCostly: 1 },
    { profile: failedCalls, usual: 1, ifCostly: 1 },
    { profile: failedLongWrites, usual: 1, ifCostly: 0 },
  ].flatMap(({ profile, usual, ifCostly }) =>
    Array.from({ length: hasCostlyStarts ? ifCostly : usual }, () => profile),
  );
  const holdsElections = nodes > 2 && driver.reportsLeader === true;
  profiles.push(
    ...(nodes > 1
      ? listClusterProfiles(lengthen(mixed), electionMs, holdsElections)
      : [failedSnapshots]),
  );
  const declared = listDeclaredFaults(system);
  if (declared.length > 0)
    profiles.push(...listOperatorProfiles(mixed, electionMs, declared, nodes));
  const storageProfiles = [disks, calls, failedCalls, failedLongWrites, failedSnapshots];
  return profiles.filter(
    (profile) => hasNoDataFiles !== true || !storageProfiles.includes(profile),
  );
}

function createMixedProfile(
  driver: System['driver'],
  { nodes, electionMs, hasNoDataFiles = false }: ProgramSwarmOptions,
): SwarmProfile {
  const { toMs, toRate, timeMs } = createScale(electionMs);
  return {
    ...narrowProfile,
    timeMs,
    timeoutsMs: [0.3, 0.5, 2].map((elections) => Math.max(minTimeoutMs, toMs(elections))),
    intervalsMs: [1, 2, 3].map(toMs),
    // A key that is soon retired keeps the evidence that later writes would destroy.
    opsPerKey: [5, 200, 200],
    // An ambush on elections runs alone, and would leave the other faults no time. A disk error may need a restart.
    omits: (...fault) =>
      isElectionAmbush(...fault) ||
      ((driver.reportsLeader !== true || hasNoDataFiles) && anyOf('disk')(...fault)) ||
      (nodes === 1 && needsPeers(...fault)),
    load: (rng) => ({
      concurrency: rng.pick([6, 10, 15]),
      rate: toRate(rng.pick([10, 20, 40, 80])),
      keys: rng.pick([1, 2, 5, 20]),
      readRatio: rng.pick([0.2, 0.5, 0.8]),
    }),
  };
}

/** Has enough writes for a program's default snapshots and log rotation, and for a follower to miss one. */
function createLongProfile(mixed: SwarmProfile, electionMs: number): SwarmProfile {
  const { toMs, timeMs } = createScale(electionMs);
  return {
    ...mixed,
    timeMs: 2 * timeMs,
    intervalsMs: [2, 5].map(toMs),
    fewFaults: [isCrash, anyOf('ambush:stall'), anyOf('kill:one', 'partition:isolate-leader')],
    load: createWriteLoad([2000, 3000, 4000, 12_000], 2 * timeMs),
  };
}

/** Spreads one of these numbers of operations, mostly updates, over a run. */
function createWriteLoad(counts: readonly number[], timeMs: number): SwarmProfile['load'] {
  return (rng) => ({
    concurrency: 15,
    rate: Math.ceil((1000 * rng.pick(counts)) / timeMs),
    keys: rng.pick([5, 50]),
    readRatio: 0.2,
  });
}

/** Any other crash would keep the program from its rare calls. Some of those need an operator's action. */
function createSweepProfile(system: System, options: ProgramSwarmOptions): SwarmProfile {
  const { toMs, timeMs } = createScale(options.electionMs);
  return {
    ...createMixedProfile(system.driver, options),
    timeMs: 2 * timeMs,
    // The first ambush must begin before the first snapshot, which often differs from the later ones.
    intervalsMs: [toMs(1)],
    opsPerKey: [5, 5, 200],
    fewFaults: [anyOf('ambush:power'), anyOf(...listDeclaredFaults(system))],
    load: createWriteLoad([2000, 3000], 2 * timeMs),
  };
}

/**
 * Lists the profiles whose faults go through the kinds of storage calls. The rare kinds, such as the
 * sync of a snapshot, occur only after many writes. Some seeds leave long intervals, because a
 * program that flushes at each start never flushes while it serves if it is restarted every few
 * seconds.
 */
function listStorageProfiles(
  long: SwarmProfile,
  electionMs: number,
): [powerLosses: SwarmProfile, errors: SwarmProfile] {
  const { toMs } = createScale(electionMs);
  const powerLosses: SwarmProfile = {
    ...long,
    intervalsMs: [1, 3, 8].map(toMs),
    opsPerKey: [5, 5, 200],
    fewFaults: [anyOf('ambush:power')],
    load: (rng) => ({
      ...long.load(rng),
      rate: Math.ceil((1000 * rng.pick([1000, 2000, 4000])) / (long.timeMs ?? minTimeMs)),
    }),
  };
  // A disk fault gives only a few kinds their error, so a run needs many.
  const errors: SwarmProfile = {
    ...powerLosses,
    intervalsMs: [0.5, 1, 3].map(toMs),
    fewFaults: [anyOf('disk:sync-error'), anyOf('disk:full'), anyOf('ambush:power')],
  };
  return [powerLosses, errors];
}

/** Nearly all operations are updates, because each step waits for one, and echo reads follow them. */
function createHandoverProfile(
  system: System,
  { nodes, electionMs }: ProgramSwarmOptions,
): SwarmProfile {
  const clientNodes = countClientNodes({ nodes, roles: system.traits.roles });
  const { toMs, toRate } = createScale(electionMs);
  const timeMs = Math.max(minTimeMs, toMs(2 * electionsPerRun));
  return {
    ...narrowProfile,
    timeMs,
    timeoutsMs: [Math.max(minTimeoutMs, toMs(2))],
    // About two faults fill the run, each with its own kinds of hits.
    intervalsMs: [timeMs / 4],
    opsPerKey: [20],
    onlyFault: { kind: 'ambush', variant: handoverVariant },
    load: (rng) => ({
      concurrency: 3 * echoClientsPerNode * clientNodes,
      rate: toRate(rng.pick([15, 30])),
      keys: rng.pick([2, 5]),
      readRatio: 0.1,
    }),
  };
}

function listDeclaredFaults({ extensions }: System): string[] {
  return extensions?.nemeses?.map(({ name }) => name) ?? [];
}

/** An ambush interrupts what an operator has asked for, such as a transfer or a compaction. */
function listOperatorProfiles(
  mixed: SwarmProfile,
  electionMs: number,
  declared: readonly string[],
  nodes: number,
): SwarmProfile[] {
  const { toMs, timeMs } = createScale(electionMs);
  const operator: SwarmProfile = {
    ...mixed,
    isFocused: true,
    intervalsMs: [0.5, 1].map(toMs),
    fewFaults: [
      anyOf(...declared),
      nodes === 1 ? isCrash : anyOf('ambush:kill', 'ambush:power', 'ambush:isolate'),
    ],
  };
  // An action that waits for an absent node is then interrupted, and no restart clears what it leaves behind.
  const blockedOperator: SwarmProfile = {
    ...operator,
    intervalsMs: [1, 2].map(toMs),
    fewFaults: [
      anyOf(...declared),
      anyOf('partition:isolate-one', 'pause:one'),
      anyOf('ambush:isolate', 'ambush:pause'),
    ],
  };
  // Computation takes no virtual time, so only a stall lets updates overtake a compaction, which needs data.
  const stalledOperator: SwarmProfile = {
    ...operator,
    fewFaults: [anyOf(...declared), anyOf('ambush:stall')],
    texts: 'some sizes',
    load: (rng) => ({ ...createWriteLoad([1000, 2000, 3000], timeMs)(rng), keys: 50 }),
  };
  // The stall keeps the action's background work going until the shutdown, which must wait for it.
  const stoppedOperator: SwarmProfile = {
    ...stalledOperator,
    fewFaults: [anyOf(...declared), anyOf('ambush:stall'), anyOf('stop:one')],
  };
  const bySize = nodes > 1 ? [blockedOperator, blockedOperator] : [stalledOperator];
  return [operator, operator, operator, stalledOperator, stoppedOperator, ...bySize];
}

function listClusterProfiles(
  mixed: SwarmProfile,
  electionMs: number,
  holdsElections: boolean,
): SwarmProfile[] {
  const { toMs, toRate } = createScale(electionMs);
  // A node acts on old messages, which shows only if a read soon follows a write of the same key.
  const staleNodes: SwarmProfile = {
    ...mixed,
    intervalsMs: [toMs(4)],
    opsPerKey: [200],
    fewFaults: [anyOf('ambush:pause', 'ambush:isolate')],
    load: (rng) => ({
      ...mixed.load(rng),
      rate: toRate(rng.pick([20, 40, 80])),
      keys: 1,
      readRatio: 0.8,
    }),
  };
  // A leader that lasts for a few messages gets writes only if many clients are ready.
  const elections: SwarmProfile = {
    ...mixed,
    intervalsMs: [toMs(2)],
    fewFaults: [
      anyOf('ambush:new-leader', 'ambush:second-election'),
      isElectionAmbush,
      isElectionAmbush,
    ],
    opsPerKey: [3],
    load: (rng) => ({ ...mixed.load(rng), concurrency: rng.pick([15, 30, 60]), readRatio: 0.2 }),
  };
  return [staleNodes, staleNodes, ...(holdsElections ? [elections, elections, elections] : [])];
}

interface Scale {
  readonly toMs: (elections: number) => number;
  readonly toRate: (opsPerElection: number) => number;
  /** The length of a usual run. */
  readonly timeMs: number;
}

function createScale(electionMs: number): Scale {
  const toMs = (elections: number): number => 50 * Math.ceil((elections * electionMs) / 50);
  const toRate = (opsPerElection: number): number =>
    Math.min(rates.max, Math.max(rates.min, Math.round((1000 * opsPerElection) / electionMs)));
  return { toMs, toRate, timeMs: Math.max(minTimeMs, toMs(electionsPerRun)) };
}
