import { createEchoChecker } from '../../checkers/echo.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { endless } from '../generators/combinators.ts';

/** The client has already selected the echoed value. Saved runs have these field names. */
const echoChecker = createEchoChecker({
  violationField: 'changed',
  valueField: 'got',
  getEchoedValue: (response) => response,
});

/**
 * Maelstrom's first exercise. Its nodes need not communicate, so a partition has nothing to cut.
 */
export const echo: Workload = {
  name: 'echo',
  summary: 'strings that must be echoed unchanged',
  operations: ['echo'],
  dialect: 'maelstrom',
  defaultFaults: ['pause'],
  generator: () => endless((rng) => ({ op: 'echo', value: `Please echo ${rng.int(0, 999_999)}` })),
  checker: () => echoChecker,
};
