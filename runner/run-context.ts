import type { Cluster } from '../core/cluster.ts';
import type { OpGenerator } from '../core/generator.ts';
import { rngOf } from '../core/rng.ts';
import type { StopConditions } from './stop-conditions.ts';
import type { Observer } from './observer.ts';
import { type OpSource, createOpSource } from './clients/op-source.ts';
import type { ProgressMeter } from './progress.ts';
import type { Recorder } from './recorder.ts';
import { type Test, type RunListener, mayHaveOneObject } from './test.ts';
import type { Workers } from './clients/workers.ts';

/** The context that all phases of a run share. */
export interface RunContext {
  readonly listener: RunListener;
  readonly test: Test;
  readonly cluster: Cluster;
  readonly recorder: Recorder;
  readonly observer: Observer;
  readonly workers: Workers;
  readonly meter: ProgressMeter;
  readonly stopConditions: StopConditions;
  /** Whether a user-defined system is known to answer a read of a key that was never written. */
  readonly readsAbsentKeys: boolean;
}

/**
 * Creates the scheduler that hands a generator's operations to the workers during one phase of a
 * run. `label` selects its random stream.
 */
export function createPhaseSource(
  { test, recorder }: RunContext,
  label: string,
  generator: OpGenerator,
  { maxOps = 0, createSource = createOpSource } = {},
): OpSource {
  const { plan, clock } = test;
  return createSource({
    generator,
    clock,
    nowNs: recorder.nowNs,
    // Workloads move to other keys at a fault.
    ...(!mayHaveOneObject(test) && { countFaults: recorder.countFaults }),
    rng: rngOf(plan.seed, `operations/${label}`),
    workers: plan.concurrency,
    maxOps,
  });
}
