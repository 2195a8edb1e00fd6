import { apiOps } from '../core/api/description.ts';
import type { ProceduralWorkload } from '../runner/procedure.ts';
import { none } from '../workloads/generators/combinators.ts';
import { judge } from './judge/examine.ts';
import { perform } from './phases.ts';
import { planner } from './plan.ts';
import { trial } from './trial.ts';

const name = 'api';
const summary = 'a restart, a replica, a crash or a race does not change what the service answers';

export const api: ProceduralWorkload = {
  name,
  summary: `generated requests over the system's \`api\`: ${summary}`,
  operations: [apiOps.read, apiOps.write],
  reads: [apiOps.read],
  procedure: {
    needs: { client: false, isolation: true },
    planner,
    perform,
    judge,
    // The requests depend on the answers, so the plan's script or its seed stands for them.
    createExplicitPlan: ({ plan }) => ({ plan, losses: [] }),
    trial,
  },
  hasCustomGenerator: true,
  generator: () => none,
  // It gets the histories that have no transcript, such as those of `dtest check`.
  checker: () => ({
    name,
    summary,
    check: () => ({
      checker: name,
      valid: 'unknown',
      summary: 'answers can be compared only while nodes run; use dtest replay',
    }),
  }),
};
