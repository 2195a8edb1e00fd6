import { historyOf } from '../../core/history/history.ts';
import type { Plan } from '../../core/run/run.ts';
import type { Execution } from '../execution.ts';
import { type PhaseOutcomes, finishPhase } from '../phases/outcomes.ts';
import { nemeses as bundledNemeses } from '../../nemesis/index.ts';

export const nemeses = new Map(Object.entries(bundledNemeses));

const passed = finishPhase(null);

/** The outcomes of a run in which nothing went wrong after the workload. */
export const everyPhasePassed: PhaseOutcomes = {
  healing: passed,
  resume: passed,
  finalReads: passed,
  catchUp: passed,
  finalChecks: passed,
};

/** The plan of a run without faults. */
export const calmPlan: Plan = {
  workload: 'register',
  system: 'raft',
  settings: {},
  world: 'local',
  nodes: 3,
  concurrency: 1,
  rate: 0,
  timeMs: 1000,
  ops: 0,
  keys: 1,
  opsPerKey: 100,
  readRatio: 0.5,
  timeoutMs: 1000,
  nemesis: [],
  nemesisIntervalMs: 1000,
  seed: 1,
  faults: [],
  thresholds: [],
};

/** The record of a run without any event or problem. */
export const emptyExecution: Execution = {
  history: historyOf([]),
  statusSamples: [],
  mainEndNs: 1e9,
  facts: {},
  phases: everyPhasePassed,
  outside: [],
  cutShort: null,
  unissued: 0,
  invariantViolations: [],
};
