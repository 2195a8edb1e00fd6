import { listViolatedAssumptions } from '../../faults/violated-assumptions.ts';
import type { Test } from '../../test.ts';

/** Whether every operation must succeed once the faults are healed: a bundled system in the simulator. */
export function mustServeEverything(test: Test): boolean {
  const { system, world } = test;
  return (
    world.time !== undefined &&
    system.simulation?.campaign !== undefined &&
    system.file === undefined &&
    listViolatedAssumptions(test).length === 0
  );
}
