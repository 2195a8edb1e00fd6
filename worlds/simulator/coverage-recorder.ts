import { type CoveragePoint, formatCoveragePoint } from '../../core/protocol/coverage-point.ts';

/** Records which coverage points the nodes of one cluster reach. */
export interface CoverageRecorder {
  /** Records the final state of an incarnation, which a fault ended unless the run is over. */
  readonly killed: (state: unknown) => void;
  /** Marks the end of the run. Later exits do not count as kills. */
  readonly over: () => void;
}

/**
 * Creates a recorder that adds to `reached` the coverage points that a node's state satisfies when
 * its process ends.
 */
export function createCoverageRecorder(
  points: readonly CoveragePoint[],
  reached: Set<string>,
): CoverageRecorder {
  let isOver = false;
  return {
    killed(state) {
      for (const point of points) {
        const title = formatCoveragePoint(point);
        if (reached.has(title) || (isOver && point.of === 'killed')) continue;
        if (point.isReached(state)) reached.add(title);
      }
    },
    over: () => void (isOver = true),
  };
}
