import { rngOf } from '../../core/math/rng.ts';

/**
 * A seed whose run reached rare coverage points. Its children inherit most of its nodes, load,
 * settings and faults.
 */
export interface Parent {
  readonly seed: number;
  /** The last seed of its generation. Only higher seeds can be its children. */
  readonly after: number;
  /** The rare coverage points that it reached. */
  readonly rare: readonly string[];
}

export interface SeedCoverage {
  readonly seed: number;
  readonly reached: readonly string[];
}

/**
 * The fraction of seeds that get a parent. The rest stay random, so that the search keeps
 * exploring.
 */
const childFraction = 0.5;

/** A coverage point is rare if at most this fraction of the runs reached it. */
const rareFraction = 0.2;

/**
 * Chooses the earlier seeds (parent, grandparent and so on) from which coverage-guided search
 * derives a seed. Each rare coverage point gets an equal fraction of the children.
 */
export function chooseAncestors(seed: number, parents: readonly Parent[]): readonly number[] {
  const older = parents.filter(({ after }) => after < seed);
  const rng = rngOf(seed, 'breeding');
  if (older.length === 0 || rng.float() >= childFraction) return [];
  const point = rng.pick([...new Set(older.flatMap(({ rare }) => rare))]);
  const parent = rng.pick(older.filter(({ rare }) => rare.includes(point)));
  return [parent.seed, ...chooseAncestors(parent.seed, parents)];
}

/**
 * Selects the seeds that reached rare coverage points, from which later seeds are derived. The
 * order of the runs does not matter.
 */
export function selectParents(
  generation: readonly SeedCoverage[],
  earlier: readonly SeedCoverage[],
): readonly Parent[] {
  const all = [...earlier, ...generation];
  const visits = Map.groupBy(
    all.flatMap(({ reached }) => reached),
    (point) => point,
  );
  const isRare = (point: string): boolean =>
    (visits.get(point)?.length ?? 0) <= rareFraction * all.length;
  const after = Math.max(...generation.map(({ seed }) => seed));
  return generation
    .map(({ seed, reached }) => ({ seed, after, rare: reached.filter(isRare).sort() }))
    .filter(({ rare }) => rare.length > 0)
    .sort((one, other) => one.seed - other.seed);
}
