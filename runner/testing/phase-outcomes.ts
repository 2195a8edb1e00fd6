import { type PhaseOutcomes, finishPhase } from '../phases/outcomes.ts';

const passed = finishPhase(null);

/** The outcomes of a run in which nothing went wrong after the workload. */
export const everyPhasePassed: PhaseOutcomes = {
  healing: passed,
  resume: passed,
  finalReads: passed,
  catchUp: passed,
  finalChecks: passed,
};
