import { type FaultSpan, collectFaultSpans } from '../../core/faults/fault-spans.ts';
import type { History } from '../../core/history/history.ts';
import { listFaultEvents } from '../../core/history/read-history.ts';
import { type JsonObject, isObject } from '../../core/json.ts';
import { type StatusSample, isRelativeToLeader } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Plan } from '../../core/run/run.ts';
import { listLeaders } from '../observer.ts';
import type { RecordedFault } from './schedule.ts';

/** A recorded run: its plan, its history, what its nodes reported, and the end of its main phase. */
export interface RecordedRun {
  readonly plan: Plan;
  readonly history: History;
  readonly statusSamples: readonly StatusSample[];
  readonly mainEndNs: number;
}

/**
 * The faults that move if another node leads: those that were `aimed` at the leader and those that
 * overlap them, `all`, or `none`. Nodes that the user named never move.
 */
export type MovingFaults = 'aimed' | 'all' | 'none';

/** Reads a fault that dtest recorded. If it was never healed, it lasts until `endNs`. */
export function readSpan(recorded: FaultSpan, endNs: number): RecordedFault {
  const { name: kind, variant, targets, begin, active = begin, heal } = recorded;
  const healNs = heal?.timeNs ?? Math.max(endNs, active.timeNs);
  const span = { kind, beginNs: begin.timeNs, healNs };
  const { summary, data, alone } = (begin.value ?? {}) as JsonObject;
  if (variant === undefined || typeof summary !== 'string' || !isObject(data)) {
    return { ...span, fault: { why: 'the history does not have its parameters' } };
  }
  const fault = { kind, variant, targets, summary, data };
  return { ...span, fault: alone === true ? { ...fault, alone } : fault };
}

/** Reads the faults of a run's main phase, and the restart that followed it. */
export function readRunFaults(
  run: RecordedRun,
  moving: MovingFaults,
): { readonly main: readonly RecordedFault[]; readonly finalRestart: RecordedFault | undefined } {
  const { plan, history, mainEndNs } = run;
  const spans = collectFaultSpans(listFaultEvents(history));
  // The recovery check of a repetition stops nodes by itself.
  const planned = spans.filter(({ isCheck }) => !isCheck);
  const all = planned.map((span): RecordedFault => {
    const recorded = { ...readSpan(span, mainEndNs), origin: plan.faults[span.begin.faultId] };
    if (recorded.healNs < mainEndNs) return recorded;
    // The end of the phase healed it, and will do so again, however long that phase takes.
    const { timeNs: activeNs } = span.active ?? span.begin;
    const plannedEndNs = activeNs + Math.round(1e6 * (recorded.origin?.durationMs ?? 0));
    return { ...recorded, healNs: Math.max(recorded.healNs, plannedEndNs) };
  });
  const isFinal = (each: RecordedFault): boolean =>
    each.origin === undefined && 'variant' in each.fault && each.fault.variant === 'all';
  const main = all.filter((each) => !isFinal(each));
  return { main: addLeaders(main, run, moving), finalRestart: all.find(isFinal) };
}

function addLeaders(
  faults: readonly RecordedFault[],
  { statusSamples }: RecordedRun,
  moving: MovingFaults,
): readonly RecordedFault[] {
  if (moving === 'none') return faults;
  const led = statusSamples.filter((sample) => listLeaders(sample).length > 0);
  const findLeader = (recorded: RecordedFault): NodeId | undefined => {
    const sample = led.findLast(({ timeNs }) => timeNs <= recorded.beginNs) ?? led[0];
    const leaders = sample === undefined ? [] : listLeaders(sample);
    return leaders.find((node) => listTargets(recorded).includes(node)) ?? leaders[0];
  };
  // Without reports, a forced failover guesses the writer. If it had to guess again, it added faults.
  const hasFoundWriter =
    faults.every(({ origin }) => origin !== undefined) &&
    faults.some(({ origin }) => (origin?.until ?? origin?.leader) !== undefined);
  return groupOverlapping(faults).flatMap((group) => {
    const aimed = group.find(isAimedAtLeader);
    if (group.some(hasNamedNodes) || (aimed === undefined && moving !== 'all')) return group;
    const writer = hasFoundWriter && aimed !== undefined ? listTargets(aimed)[0] : undefined;
    return group.map((each) => ({ ...each, leader: findLeader(each) ?? writer }));
  });
}

/** Splits faults, which are in order of their start, wherever none is active. */
function groupOverlapping(faults: readonly RecordedFault[]): RecordedFault[][] {
  const groups: RecordedFault[][] = [];
  let endNs = -Infinity;
  for (const fault of faults) {
    if (fault.beginNs >= endNs) groups.push([]);
    groups.at(-1)?.push(fault);
    endNs = Math.max(endNs, fault.healNs);
  }
  return groups;
}

function isAimedAtLeader({ origin: { kind, variant = '', leader } = {} }: RecordedFault): boolean {
  return leader !== undefined || isRelativeToLeader(variant) || kind === 'transfer';
}

function hasNamedNodes({ origin }: RecordedFault): boolean {
  return origin?.nodes !== undefined && origin.leader === undefined;
}

function listTargets({ fault }: RecordedFault): readonly NodeId[] {
  return 'targets' in fault ? fault.targets : [];
}
