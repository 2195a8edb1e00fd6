import { isFirstRevision } from '../../../core/revision.ts';
import { listViolatedAssumptions } from '../../faults/violated-assumptions.ts';
import type { Test } from '../../test.ts';

/** Whether every operation must succeed once the faults are healed: a bundled system in the simulator. */
export function mustServeEverything(test: Test): boolean {
  const { plan, system, world } = test;
  return (
    world.time !== undefined &&
    system.simulation?.campaign !== undefined &&
    system.file === undefined &&
    !isFirstRevision(plan) &&
    listViolatedAssumptions(test).length === 0
  );
}
