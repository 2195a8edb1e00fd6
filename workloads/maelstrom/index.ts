import type { Workload } from '../../core/workload/workload.ts';
import { echo } from './echo.ts';
import { broadcast, gSet } from './growing-set.ts';
import { kafka } from './kafka.ts';
import { linKv } from './lin-kv.ts';
import { gCounter, pnCounter } from './pn-counter.ts';
import { uniqueIds } from './unique-ids.ts';

/** Maelstrom's workloads, in the order of its tutorial. */
export const maelstromWorkloads: readonly Workload[] = [
  echo,
  uniqueIds,
  broadcast,
  gSet,
  gCounter,
  pnCounter,
  kafka,
  linKv,
];
