import type { Completion } from '../verdict/shared-conditions.ts';

/**
 * How a phase ended. Passing is a value that only the phase itself produces, never the absence of a
 * complaint, so a phase that did not run cannot be mistaken for one that passed.
 */
export type PhaseOutcome =
  | { readonly status: 'passed' }
  | { readonly status: 'failed'; readonly reason: string }
  /** The phase was skipped or cut short, or there is no record of it. */
  | { readonly status: 'unfinished' }
  /** The plan, the system or the world has no such phase. */
  | { readonly status: 'inapplicable' };

/** The phases that follow the workload, in order, with their names in messages. */
const phaseNames = {
  healing: 'healing',
  resume: 'recovery check',
  finalReads: 'final reads',
  catchUp: 'catch-up of replicas',
  finalChecks: 'final checks',
} as const;

export type RecoveryPhase = keyof typeof phaseNames;

/** The outcome of every phase that follows the workload. */
export type PhaseOutcomes = Readonly<Record<RecoveryPhase, PhaseOutcome>>;

export const unfinished: PhaseOutcome = { status: 'unfinished' };
export const inapplicable: PhaseOutcome = { status: 'inapplicable' };

/** The outcomes of a run that ended before healing, or that left no record of its phases. */
export const noPhaseFinished: PhaseOutcomes = {
  healing: unfinished,
  resume: unfinished,
  finalReads: unfinished,
  catchUp: unfinished,
  finalChecks: unfinished,
};

/** The outcome of a phase that ran to its end, and found this problem or none. */
export function finishPhase(problem: string | null): PhaseOutcome {
  return problem === null ? { status: 'passed' } : { status: 'failed', reason: problem };
}

/** The reason why a phase failed, as a list that is empty for any other outcome. */
export function listFailure(outcome: PhaseOutcome): string[] {
  return outcome.status === 'failed' ? [outcome.reason] : [];
}

/**
 * Names the first phase that did not finish. It names none if a phase failed, because that keeps
 * the run from being valid and explains why others were skipped.
 */
export function measureCompletion(outcomes: PhaseOutcomes): Completion {
  const phases = Object.keys(phaseNames) as RecoveryPhase[];
  const hasFailed = phases.some((phase) => outcomes[phase].status === 'failed');
  const left = phases.filter((phase) => outcomes[phase].status === 'unfinished');
  const next = hasFailed || left[0] === undefined ? undefined : phaseNames[left[0]];
  return { unit: 'phase', done: phases.length - left.length, next };
}
