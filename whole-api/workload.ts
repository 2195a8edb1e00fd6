import { apiOps, apiWorkloadName } from '../core/api/description.ts';
import type { Workload } from '../core/workload/workload.ts';
import { none } from '../workloads/generators/combinators.ts';

const summary = 'a restart, a replica or a crash does not change what the service answers';

/**
 * Its requests depend on earlier answers, and its faults on its requests, so `whole-api/perform/` sends them in
 * place of a generator. Its verdict needs further runs, so `whole-api/judge/` replaces its checker.
 */
export const api: Workload = {
  name: apiWorkloadName,
  summary: `generated requests over the system's \`api\`: ${summary}`,
  operations: [apiOps.read, apiOps.write],
  reads: [apiOps.read],
  hasCustomGenerator: true,
  generator: () => none,
  checker: () => ({
    name: apiWorkloadName,
    summary,
    check: () => ({
      checker: apiWorkloadName,
      valid: 'unknown',
      summary: 'answers can be compared only while nodes run; use dtest replay',
    }),
  }),
};
