/**
 * A rare node state that a campaign should reach. The simulator evaluates it once for each
 * incarnation of a node, when that ends.
 */
export interface CoveragePoint<State = unknown> {
  /**
   * A short label. For kill points, the node's state when it was killed: `leading`, `with a vote
   * unsynced`.
   */
  readonly name: string;
  /** `killed`: only an incarnation that a fault ended counts. */
  readonly of: 'every life' | 'killed';
  isReached(state: State): boolean;
}

/** Returns the name under which results list a coverage point. */
export function formatCoveragePoint({ name, of }: CoveragePoint): string {
  return of === 'killed' ? `killed ${name}` : name;
}

/**
 * Defines coverage points: named predicates on a node's state that show whether a run reached that
 * state. They are evaluated whenever a node's process ends, whatever the cause.
 */
export function defineCoveragePoints<State>(
  reached: Readonly<Record<string, (state: State) => boolean>>,
): readonly CoveragePoint<State>[] {
  return createPoints('every life', reached);
}

/**
 * Defines coverage points: named predicates that are evaluated on the state in which a node was
 * killed or lost power.
 */
export function defineKillPoints<State>(
  reached: Readonly<Record<string, (state: State) => boolean>>,
): readonly CoveragePoint<State>[] {
  return createPoints('killed', reached);
}

function createPoints<State>(
  of: CoveragePoint['of'],
  reached: Readonly<Record<string, (state: State) => boolean>>,
): readonly CoveragePoint<State>[] {
  return Object.entries(reached).map(([name, isReached]) => ({
    name,
    of,
    isReached,
  }));
}
