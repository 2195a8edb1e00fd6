// Estimates what a run will cost from its plan alone, so that no result depends on the speed of a machine.
//
// dtest does not know whether a system spends its time on operations or on idling. A plan therefore has
// several measures, and costs as many average runs as its largest measure says. If the costs of some plans
// add up to N, each of their measures is at most that of N average runs, and so is any weighted sum of those.
import type { Plan } from '../../../core/run/run.ts';

const measureNames = ['runs', 'nodeSeconds', 'operations', 'operationPairs'] as const;

/** `operationPairs` stands for a system that handles its whole log in each operation. */
export type Measures = Readonly<Record<(typeof measureNames)[number], number>>;

/** The average run of a campaign, which is the unit of cost. */
export interface AverageRun extends Pick<Plan, 'timeMs' | 'rate'> {
  readonly measures: Measures;
}

/** A client of a closed loop is taken to complete this many operations per second. */
const closedLoopRate = 200;
/** A value of this size is taken to double the cost of an operation. */
const bytesPerOperation = 4096;
/** A fault, which may restart a node, is taken to cost as much as this time of one. */
const secondsPerFault = 1;
/** About how much slower Go's race detector makes a run. */
const detectorFactor = 3;

/** Returns the operations per second that a plan is expected to send. */
export function estimateLoad({ rate, concurrency }: Plan): number {
  return rate > 0 ? rate : closedLoopRate * concurrency;
}

export function findAverageRun(plans: readonly Plan[]): AverageRun {
  const all = plans.map(measurePlan);
  const means = measureNames.map((name) => [name, average(all.map((each) => each[name]))]);
  return {
    measures: Object.fromEntries(means) as Measures,
    timeMs: average(plans.map(({ timeMs }) => timeMs)),
    rate: average(plans.map(estimateLoad)),
  };
}

/** Returns the cost of a plan in average runs, which is at least 1. */
export function estimateCost(plan: Plan, { measures: unit }: AverageRun): number {
  const measures = measurePlan(plan);
  return Math.max(...measureNames.map((name) => measures[name] / unit[name]));
}

function measurePlan(plan: Plan): Measures {
  const { nodes, timeMs, ops, faults, valueSizes = [0], conditions } = plan;
  const load = estimateLoad(plan);
  const seconds = Math.min(timeMs / 1000, ops > 0 ? ops / load : Infinity);
  const count = Math.max(1, load * seconds);
  const factor = conditions?.detectsRaces === true ? detectorFactor : 1;
  const operations = factor * count * (1 + average(valueSizes) / bytesPerOperation);
  return {
    runs: 1,
    nodeSeconds: factor * (nodes * seconds + secondsPerFault * faults.length),
    operations,
    operationPairs: operations * count,
  };
}

function average(values: readonly number[]): number {
  return values.reduce((sum, each) => sum + each, 0) / values.length;
}
