import type { FaultEffect, Plan } from '../../core/run/run.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { type FaultKinds, blocksPeers } from '../../core/faults/fault-evidence.ts';
import { isRelativeToLeader } from '../../core/faults/nemesis.ts';
import { formatAim } from '../../core/faults/planned-fault.ts';
import {
  type Obligation,
  type RecordEntry,
  createUntried,
} from '../../core/verdict/obligations.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import type { FaultAssessment } from './fault-effects.ts';
import type { Execution } from '../execution.ts';
import { isOptionalKind } from '../faults/fault-plan.ts';
import { idleLinks } from '../faults/link-use.ts';

export interface FaultFacts {
  readonly plan: Plan;
  readonly assessment: FaultAssessment;
  readonly windows: readonly FaultWindow[];
  readonly execution: Pick<Execution, 'areLinksIdle' | 'standbyRoles'>;
  readonly nemeses: FaultKinds;
  readonly asked: readonly Obligation[];
}

/** Has an entry for each requested kind of fault, and for each one that was requested with a variant, a role or a node. */
export function listFaultEvidence(facts: FaultFacts): RecordEntry[] {
  const { plan, assessment } = facts;
  const owed = listOwedFaults(facts);
  const isAsked = ({ name }: Obligation): boolean => facts.asked.some((each) => each.name === name);
  return assessment.faults.flatMap((effect): RecordEntry[] => {
    const entry = { kind: 'fault', name: effect.fault, isRequired: owed.includes(effect) } as const;
    if (effect.effective > 0)
      return [{ ...entry, exercised: 1 }, ...listDetailedEvidence(effect, facts)];
    const isIdle =
      facts.execution.areLinksIdle === true && blocksPeers(facts.nemeses, effect.fault);
    const explanation = `${explainNoEffect(plan, effect)}${isIdle ? `; ${idleLinks}` : ''}`;
    const open = { exercised: 0, reason: describeNoEffect(effect, facts), explanation };
    // If only such details were asked for, they stand for their kind.
    const detailed = listDetailedEvidence(effect, facts).filter(isAsked);
    const entries = detailed.length === 0 || isAsked(entry) ? [entry, ...detailed] : detailed;
    return entries.map((each) => ({ ...each, ...open }));
  });
}

function listDetailedEvidence({ fault }: FaultEffect, facts: FaultFacts): RecordEntry[] {
  const { plan, assessment, windows, nemeses, asked } = facts;
  const variants = nemeses.get(fault)?.variants ?? [];
  return plan.nemesis
    .filter((name) => name.startsWith(`${fault}:`))
    .flatMap((name) => {
      const detail = name.slice(fault.length + 1);
      const isVariant = variants.includes(detail);
      const isOwn = (each: FaultWindow): boolean =>
        each.fault === fault &&
        (isVariant ? each.variant === detail : listAims(each, plan).includes(detail));
      if (assessment.effective.some(isOwn))
        return { kind: 'fault', name, isRequired: false, exercised: 1 };
      // The default faults are aimed at roles too, and `listUntried` reports a role that they all missed.
      if (!isVariant && !asked.some((each) => each.name === name)) return [];
      const injected = windows.filter((each) => each.activeNs !== undefined);
      if (injected.some(isOwn)) return createUntried(name, 'injected without effect', 'fault');
      const foundNoLeader =
        isRelativeToLeader(detail) &&
        injected.some(
          (each) => each.fault === fault && plan.faults[each.faultId]?.variant === detail,
        );
      return createUntried(name, foundNoLeader ? noKnownLeader : 'never injected', 'fault');
    });
}

const noKnownLeader =
  'no leader was known when it was due, so it hit any node; use a longer --nemesis-interval, or add `leader` to the system file';

/** Lists what can follow the kind in the name of a fault that was aimed at a role or a node, such as `db` and `one:db`. */
function listAims({ faultId, fault, variant }: FaultWindow, plan: Plan): string[] {
  const planned = plan.faults[faultId];
  if (planned?.kind !== fault) return [];
  const aim = formatAim(planned, plan);
  return [aim, `${variant ?? planned.variant}:${aim}`];
}

function describeNoEffect(effect: FaultEffect, { plan, windows }: FaultFacts): string {
  const { fault, injected, failed } = effect;
  if (!wasScheduled(plan, effect)) return 'never scheduled; use a longer --time';
  if (injected > 0) return 'injected without effect';
  return failed > 0 ? findInjectionError(fault, windows) : 'the run ended first';
}

export function findInjectionError(fault: string, windows: readonly FaultWindow[]): string {
  const { error = 'could not be injected' } =
    windows.find((window) => window.fault === fault && window.error) ?? {};
  return error;
}

/**
 * Formats how many injections of each kind of fault had an effect, such as `kill 2 of 3`, and lists
 * the kinds that were never scheduled.
 */
export function summarizeEffectiveFaults(plan: Plan, faults: readonly FaultEffect[]): string {
  if (plan.nemesis.length === 0) return 'no faults were requested';
  const scheduled = faults.filter((effect) => wasScheduled(plan, effect));
  const counts = scheduled.map(({ fault, effective, injected, writesAtRisk = 0 }) => {
    const risk = writesAtRisk === 0 ? '' : ` (acknowledged writes at risk: ${writesAtRisk})`;
    return `${fault} ${effective} of ${injected}${risk}`;
  });
  const others = faults.filter((effect) => !scheduled.includes(effect)).map(({ fault }) => fault);
  const rest = others.length === 0 ? '' : `; never scheduled: ${others.join(', ')}`;
  return `faults that had an effect: ${counts.join(', ')}${rest}`;
}

/**
 * Lists the kinds that every run owes. A kind that is optional or was never scheduled does
 * not count, unless no other kind was scheduled. One effective kind is enough if the user has chosen the
 * faults, because the named ones are then obligations. It also is in the simulator, where a campaign
 * answers for the sum of its seeds.
 */
function listOwedFaults(facts: FaultFacts): FaultEffect[] {
  const { plan, assessment, execution, nemeses, asked } = facts;
  const { faults } = assessment;
  const { areLinksIdle = false, standbyRoles = [] } = execution;
  const hasEffect = faults.some(({ effective }) => effective > 0);
  // The faults of `mustSurvive` are asked for beside the default ones, which remain owed.
  const isChosen = faults.every(({ fault }) =>
    asked.some(({ kind, name }) => kind === 'fault' && `${name}:`.startsWith(`${fault}:`)),
  );
  if (hasEffect && (isChosen || worldTraits[plan.world].hasVirtualTime)) return [];
  const scheduled = faults.filter(
    (effect) => wasScheduled(plan, effect) && !isOptionalKind(plan, effect.fault),
  );
  // A primary and its standbys may share only storage, which leaves nothing to partition.
  const sharesOnlyStorage = areLinksIdle && standbyRoles.length > 0 && hasEffect;
  return (scheduled.length === 0 ? faults : scheduled).filter(
    (effect) =>
      !(sharesOnlyStorage && blocksPeers(nemeses, effect.fault)) &&
      !isMissingFromSchedule(plan, effect),
  );
}

/** Returns whether the plan has a fault of this kind. */
function wasScheduled({ faults }: Plan, { fault }: FaultEffect): boolean {
  return faults.some(({ kind }) => kind === fault);
}

/** The condition `schedule-was-followed` already reports a fault of a schedule that failed. */
function isMissingFromSchedule({ faults }: Plan, effect: FaultEffect): boolean {
  if (effect.injected > 0 || effect.whyNoEffect === undefined) return false;
  return faults.some(({ kind, isScheduled }) => kind === effect.fault && isScheduled);
}

function explainNoEffect(plan: Plan, effect: FaultEffect): string {
  const { fault, injected, whyNoEffect } = effect;
  const why = whyNoEffect === undefined ? '' : `: ${whyNoEffect}`;
  if (injected > 0)
    return `the fault "${fault}" was injected ${injected === 1 ? 'once' : `${injected} times`}, but never had any effect${why}`;
  if (plan.operations !== undefined && !wasScheduled(plan, effect)) {
    return `the replayed run never injected the fault "${fault}"; supply it with --nemesis-file`;
  }
  return wasScheduled(plan, effect)
    ? `the fault "${fault}" was never applied${why}`
    : `the fault "${fault}" was never scheduled: --time is too short, or --nemesis-interval too long`;
}
