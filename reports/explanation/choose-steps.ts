import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../core/event.ts';
import { wasInjectedSlowly } from '../evidence/describe.ts';
import { shorten } from '../markup/visible.ts';
import type { Entry, Message } from './run-trace.ts';
import { describeEntry, describeActor } from './describe-entry.ts';
import type { ExplainedStep } from './explanation.ts';
import type { Violation } from './violation.ts';

const maxSteps = 200;
const maxStepLength = 500;

/**
 * Selects and ranks the steps that led to the counterexample. The score of a step depends on its kind, on how
 * closely it precedes a turning point, and on how late it is. Repeated steps that change nothing, such
 * as heartbeats, score lowest.
 */
export function chooseSteps(
  all: readonly Entry[],
  violation: Violation,
  { isShrunk }: { readonly isShrunk: boolean },
): readonly ExplainedStep[] {
  const evidence = eventsOf(violation.operations);
  // Shrinking leaves only the operations that the failure needs, whichever key they use.
  const isMinimal = isShrunk && all.filter(isChangeByClient).length <= maxMinimalEvents;
  const entries = [
    ...all.filter(
      (entry) =>
        isReportable(entry, violation) && (isMinimal || isRelevant(entry, violation, evidence)),
    ),
    ...listLaterEvents(violation),
  ];
  const scores = scoreEntries(entries, {
    evidence,
    keys: violation.keys,
    ends: violation.atNs < Infinity,
  });
  const blamed = new Set(violation.blamed.map(({ complete }) => complete?.index));
  const last = entries.findLast(({ kind }) => kind !== 'sent');
  const isBlamed = (entry: Entry): boolean =>
    entry.kind === 'event'
      ? blamed.has(entry.event.index)
      : violation.brokenInvariant?.node === entry.node && entry === last;
  return entries
    .map((entry, at) => ({ entry, at, score: isBlamed(entry) ? Infinity : (scores[at] ?? 0) }))
    .filter(({ score }) => score >= minScore)
    .sort((one, other) => other.score - one.score || other.at - one.at)
    .slice(0, maxSteps)
    .map((each, rank) => ({ ...each, rank }))
    .sort((one, other) => one.at - other.at)
    .map(({ entry, rank }) => ({
      timeNs: entry.timeNs,
      who: describeActor(entry),
      text: shorten(describeEntry(entry), maxStepLength),
      rank,
      ...(isBlamed(entry) ? { isBlamed: true } : {}),
    }));
}

/** A delivered message is reported at its receiver, not at its sender. */
function isReportable(entry: Entry, { witness, atNs }: Violation): boolean {
  if (entry.kind === 'sent') return entry.message.arrivals === 0;
  if (entry.kind !== 'event' || !isFaultEvent(entry.event)) return true;
  const { phase, faultId } = entry.event;
  if (phase !== 'begin') return phase !== 'end';
  // The start of an injection matters only if the fault did not take effect at once.
  const fault = witness.faults.find((each) => each.faultId === faultId);
  return fault !== undefined && (wasInjectedSlowly(fault) || (fault.activeNs ?? Infinity) > atNs);
}

/** Leaves out the operations, faults and node activity that have nothing to do with the counterexample. */
function isRelevant(entry: Entry, violation: Violation, evidence: ReadonlySet<number>): boolean {
  if (entry.kind === 'event') {
    const { event } = entry;
    return isFaultEvent(event)
      ? violation.witness.faults.some(({ faultId }) => faultId === event.faultId)
      : evidence.has(event.index);
  }
  // Any state change may have contributed to a broken invariant or a crash.
  if (violation.operations.length === 0) return true;
  if (entry.timeNs < violation.fromNs) return false;
  switch (entry.kind) {
    case 'turn':
      return entry.isNewRole || entry.isRestart || entry.got.some(isCarrier);
    case 'sent':
      return isCarrier(entry.message);
    case 'ended':
    case 'note':
      return true;
    case 'disk':
      return false;
  }
}

/** The trace ends at the violation, but a counterexample can include later operations that confirm it. */
function listLaterEvents({ operations, atNs }: Violation): Entry[] {
  return operations
    .flatMap(({ invoke, complete }) => (complete === undefined ? [invoke] : [invoke, complete]))
    .filter(({ timeNs }) => timeNs > atNs)
    .sort((one, other) => one.index - other.index)
    .map((event) => ({ kind: 'event', timeNs: event.timeNs, event }));
}

function isCarrier({ carries }: Message): boolean {
  return carries.length > 0;
}

function eventsOf(operations: Violation['operations']): ReadonlySet<number> {
  return new Set(
    operations.flatMap(({ invoke, complete = invoke }) => [invoke.index, complete.index]),
  );
}

interface Focus {
  /** Indexes in the history. */
  readonly evidence: ReadonlySet<number>;
  readonly keys: readonly string[];
  /** Whether the last entry is at the time of the violation. */
  readonly ends: boolean;
}

const maxMinimalEvents = 24;

function isChangeByClient(entry: Entry): boolean {
  return entry.kind === 'event' && !isFaultEvent(entry.event) && !isRead(entry.event);
}

function isRead({ op }: OpEvent): boolean {
  return /^(?:read|get|lookup)/u.test(op);
}

const weights = {
  evidence: 30,
  fault: 20,
  turningPoint: 8,
  carrier: 7,
  change: 3,
  other: 1,
} as const;
const minScore = 1;

/** The bonus that a turning point gives the preceding step, and its decay for each earlier step. */
const turningPointBonus = 5;
const bonusDecay = 0.8;

function scoreEntries(entries: readonly Entry[], focus: Focus): readonly number[] {
  const scores = entries.map(() => 0);
  const repeats = new Map<string, number>();
  /** Bonuses are per node, because a node's steps explain what it does next. */
  const bonuses = new Map<string, number>();
  let recency = focus.ends ? turningPointBonus : 0;
  for (const [at, entry] of [...entries.entries()].reverse()) {
    const weight = weightOf(entry, focus);
    const signature = repeatKey(entry);
    const times = (repeats.get(signature) ?? 0) + 1;
    repeats.set(signature, times);
    const node = nodeOf(entry);
    const near = bonuses.get(node) ?? recency;
    const repeatPenalty =
      weight === weights.other ? times : times ** (weight === weights.change ? 0.4 : 0.15);
    // Near a turning point, the messages that the node received explain it best.
    const factor = entry.kind === 'turn' ? 1 : 0.3;
    scores[at] =
      weight >= weights.fault
        ? weight
        : (weight + factor * recency) / repeatPenalty + (factor * near) / times ** 0.2;
    bonuses.set(
      node,
      weight >= weights.turningPoint ? turningPointBonus : near * bonusDecay ** factor,
    );
    if (weight > weights.other || times === 1) recency *= 0.96 ** factor;
  }
  return scores;
}

function nodeOf(entry: Entry): string {
  if (entry.kind !== 'event') return entry.node;
  return isFaultEvent(entry.event) ? '' : (entry.event.node ?? '');
}

function weightOf(entry: Entry, focus: Focus): number {
  switch (entry.kind) {
    case 'event':
      return weightOfEvent(entry.event, focus);
    case 'ended':
    case 'note':
      return weights.turningPoint;
    case 'disk':
      return weights.other;
    case 'sent':
      return isCarrier(entry.message) ? weights.change : weights.other;
    case 'turn':
      if (entry.isRestart || (entry.isNewRole && entry.role.startsWith('leader')))
        return weights.turningPoint;
      if (entry.got.some(isCarrier) || entry.changes.some((each) => isOfKeys(each, focus)))
        return weights.carrier;
      return entry.changes.length > 0 ? weights.change : weights.other;
  }
}

function isOfKeys(change: string, { keys }: Focus): boolean {
  const [, key = ''] = /(#\d+|(?<=key )\S+?)(?::| =) /u.exec(change) ?? [];
  return keys.includes(key);
}

function weightOfEvent(event: HistoryEvent, { evidence }: Focus): number {
  if (isFaultEvent(event)) return weights.fault;
  if (evidence.has(event.index)) return weights.evidence;
  return isRead(event) ? weights.other : weights.turningPoint;
}

/** Returns a key that is equal for steps that repeat each other. */
function repeatKey(entry: Entry): string {
  switch (entry.kind) {
    case 'event':
      return isFaultEvent(entry.event)
        ? entry.event.phase
        : `${entry.event.op} ${entry.event.phase}`;
    case 'sent':
      return `${entry.node} sent ${entry.message.kind}`;
    case 'turn': {
      const got = entry.got.map(({ kind, from, carries }) => `${kind} ${from} ${carries.join()}`);
      return [
        entry.node,
        ...got,
        ...entry.changes.map((each) => each.slice(0, 5).replace(/\d.*/u, '')),
      ].join();
    }
    case 'ended':
    case 'note':
    case 'disk':
      return `${entry.node} ${entry.text.replaceAll(/\d+/gu, '')}`;
  }
}
