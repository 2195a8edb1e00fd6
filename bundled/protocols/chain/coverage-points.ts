import { type CoveragePoint, defineCoveragePoints } from '../../../core/protocol/coverage-point.ts';
import { viewCoveragePoints } from '../views/coverage-points.ts';
import type { ViewState } from '../views/state.ts';

export const chainCoveragePoints: readonly CoveragePoint<ViewState>[] = [
  ...viewCoveragePoints,
  ...defineCoveragePoints<ViewState>({
    'read answered without the tail': ({ counters }) => counters.cleanReads > 0,
  }),
];
