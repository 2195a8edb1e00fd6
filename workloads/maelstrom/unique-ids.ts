import type { Workload } from '../../core/workload/workload.ts';
import { createNamedChecker } from '../checked-by.ts';
import { endless } from '../generators/combinators.ts';

/** Nodes need not communicate for this, so a partition may have nothing to cut. */
export const uniqueIds: Workload = {
  name: 'unique-ids',
  summary: 'generated identifiers, which must be unique',
  priority: 50,
  operations: ['generate'],
  dialect: 'any',
  defaultFaults: ['pause'],
  generator: () => endless(() => ({ op: 'generate', value: null })),
  checker: () => createNamedChecker('unique-ids'),
};
