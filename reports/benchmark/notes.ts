import type { Bench } from '../../core/bench.ts';
import { describeCellById } from './cell-labels.ts';

/** Returns a warning if hash table rounds were valid but not linearizable, otherwise `null`. */
export function describeWeakConsistency(bench: Bench): string | null {
  const { rounds } = bench;
  const weaker = rounds.filter(({ verdict }) => verdict.isLinearizable === false);
  if (weaker.length === 0) return null;
  const cells = [...new Set(weaker.map(({ cell }) => describeCellById(bench, cell)))];
  return `${weaker.length} of ${rounds.length} rounds had stale or missing values, which a hash table allows: ${cells.join('; ')}`;
}

/** Returns a warning if a system was measured with integers instead of strings, otherwise `null`. */
export function describeIntegerValues({ cells, rounds }: Bench): string | null {
  const ids = new Set(rounds.filter((each) => each.hasIntegerValues).map(({ cell }) => cell));
  const subjects = new Set(cells.filter(({ id }) => ids.has(id)).map(({ subject }) => subject));
  if (subjects.size === 0) return null;
  return `${[...subjects].join(', ')}: measured with small integers instead of --value-size, because a string that was written was not read back`;
}
