import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import type { Plan, PlannedFault } from '../../core/run/run.ts';
import type { Rng } from '../../core/math/rng.ts';

/** A kind of fault, the variants of it to use, and the roles or nodes at which it is aimed. */
export interface NemesisChoice extends Pick<
  PlannedFault,
  'role' | 'peerRole' | 'nodes' | 'isOptional'
> {
  readonly nemesis: CompleteNemesis;
  readonly variants: readonly string[];
}

export interface FaultPlanOptions {
  /** In the user's order. */
  readonly kinds: readonly NemesisChoice[];
  readonly timeMs: number;
  /** Mean time from the start of one fault to the start of the next. */
  readonly intervalMs: number;
  /** Whether the first fault of each kind targets the leader, if it has such a variant. */
  readonly leaderFirst?: boolean;
  /** Whether nodes are real processes, on which a state-triggered fault overlaps no other. */
  readonly isReal?: boolean;
  /** The kinds that are an operator's actions, and should meet the other faults. Default: none. */
  readonly actions?: readonly CompleteNemesis[];
  readonly rng: Rng;
}

/**
 * A fault that should overlap the following ones lasts this many times as long. Ordinary faults
 * mostly end before the next begins, so an operator's transfer would hardly ever meet a node that
 * is cut off, and an ambush would miss the states that other faults cause.
 */
const overlapStretch = 3;

/** Seeds are 32 bits wide. */
const maxDraw = 2 ** 32 - 1;

/**
 * Plans the kinds and times of faults from the seed. Kinds and variants rotate in random order, so
 * that a short run has each. Faults of different kinds may overlap. The beginning and the end have
 * none, which gives the report a baseline.
 */
export function planFaults(options: FaultPlanOptions): PlannedFault[] {
  const { kinds, timeMs, intervalMs, rng } = options;
  if (kinds.length === 0) return [];
  const turns = kinds.map((choice) => ({
    stretch: shouldOverlap(choice.nemesis, options) ? overlapStretch : 1,
    next: createFaultSource(choice, options),
  }));
  const nextKind = cycleShuffled(turns, rng);
  const faults: PlannedFault[] = [];
  const lastMs = timeMs - intervalMs / 4;
  let atMs = intervalMs * between(rng, 0.3, 0.6);
  while (atMs < lastMs - intervalMs / 10) {
    const { next, stretch } = nextKind();
    const wantedMs = stretch * intervalMs * between(rng, 0.4, 1.1);
    faults.push({
      atMs: Math.round(atMs),
      durationMs: Math.round(Math.min(wantedMs, lastMs - atMs)),
      ...next(),
    });
    atMs += intervalMs * between(rng, 0.7, 1.3);
  }
  return faults;
}

function shouldOverlap(
  nemesis: CompleteNemesis,
  { kinds, actions = [], isReal }: FaultPlanOptions,
): boolean {
  if (isReal === true) return false;
  const hasActions = kinds.some((each) => actions.includes(each.nemesis));
  return nemesis.selection.isStateTriggered || (hasActions && !actions.includes(nemesis));
}

/** A shorter fault may not meet any traffic. */
const minSerialDurationMs = 500;

/**
 * Plans whole rounds in which each of the faults occurs once, one at a time. The order is random,
 * except that `leading` faults begin a round. The last of those is therefore followed by all others.
 */
export function planRounds(
  options: FaultPlanOptions,
  isLeading: (choice: NemesisChoice) => boolean,
): PlannedFault[] {
  const { kinds, timeMs, intervalMs, rng } = options;
  if (kinds.length === 0) return [];
  const startMs = Math.min(intervalMs / 2, timeMs / 10);
  const availableMs = timeMs - 2 * startMs;
  const rounds = Math.max(1, Math.round(availableMs / (kinds.length * intervalMs)));
  const slotMs = availableMs / (rounds * kinds.length);
  const turns = kinds.map((choice) => ({ choice, next: createFaultSource(choice, options) }));
  const ordered = Array.from({ length: rounds }, () =>
    rng.shuffle(turns).sort((a, b) => Number(isLeading(b.choice)) - Number(isLeading(a.choice))),
  );
  return ordered.flat().map(({ next }, slot) => ({
    atMs: Math.round(startMs + slot * slotMs),
    durationMs: Math.round(Math.max(minSerialDurationMs, slotMs * between(rng, 0.7, 0.9))),
    ...next(),
    isSerial: true,
  }));
}

/** Returns a function that draws the next fault of a kind, without its times. */
function createFaultSource(
  { nemesis, variants, ...aim }: NemesisChoice,
  { leaderFirst = false, rng }: FaultPlanOptions,
): () => Omit<PlannedFault, 'atMs' | 'durationMs'> {
  const first = leaderFirst
    ? variants.find((each) => each === nemesis.selection.leaderVariant)
    : undefined;
  const nextVariant = cycleShuffled(variants, rng.split(nemesis.name), first);
  return () => ({ kind: nemesis.name, variant: nextVariant(), draw: rng.int(0, maxDraw), ...aim });
}

/** A failover of 20 s is normal, and clients need some seconds on both sides after it. */
const minFailoverCapMs = 25_000;
/** Random faults begin when the isolation is over if the failover is quick. */
const randomFaultsFromMs = 7000;

/**
 * Plans the default faults of a cluster with a quorum: first the node that accepts writes is isolated
 * until another takes over, then the other faults follow. If links cannot be cut, that node is killed.
 */
export function planFailoverFirst(
  options: FaultPlanOptions,
  planOthers: (options: FaultPlanOptions) => PlannedFault[],
  othersUntilMs = options.timeMs,
): PlannedFault[] {
  const { kinds, timeMs, rng } = options;
  const canCut = kinds.some(({ nemesis }) => nemesis.name === 'partition');
  const atMs = Math.round(Math.min(2000, timeMs / 10));
  const capMs = Math.min(Math.max(minFailoverCapMs, timeMs / 2), 0.9 * timeMs - atMs);
  const isolation: PlannedFault = {
    atMs,
    durationMs: Math.round(capMs),
    ...(canCut
      ? { kind: 'partition', variant: 'isolate-leader' }
      : { kind: 'kill', variant: 'leader' }),
    until: 'failover',
    draw: rng.int(0, maxDraw),
  };
  const fromMs = Math.round(Math.min(randomFaultsFromMs, timeMs / 3));
  const others = planOthers({ ...options, timeMs: othersUntilMs - fromMs, leaderFirst: true });
  const first: PlannedFault = others[0]?.isSerial ? { ...isolation, isSerial: true } : isolation;
  return [first, ...others.map((fault) => ({ ...fault, atMs: fromMs + fault.atMs }))];
}

/** Whether a plan has faults of this kind, and all of them are optional. */
export function isOptionalKind({ faults }: Pick<Plan, 'faults'>, kind: string): boolean {
  const own = faults.filter((fault) => fault.kind === kind);
  return own.length > 0 && own.every(({ isOptional }) => isOptional === true);
}

function between(rng: Rng, low: number, high: number): number {
  return low + (high - low) * rng.float();
}

/** Cycles through the items, shuffling them for each round. `first` precedes the first round. */
function cycleShuffled<T>(items: readonly T[], rng: Rng, first?: T): () => T {
  let round: T[] = first === undefined ? [] : [first];
  return () => {
    if (round.length === 0) round = rng.shuffle(items);
    return round.pop() as T;
  };
}
