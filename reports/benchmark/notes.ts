import type { Bench, Pinning } from '../../core/bench.ts';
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

/** Describes which CPUs a benchmark used: `generator on CPU 7, nodes on CPUs 0-6`. */
export function describePinning(pinning: Pinning): string {
  if ('whyNot' in pinning) return `none: ${pinning.whyNot}`;
  return `generator on ${formatCpus(pinning.generatorCpus)}, nodes on ${formatCpus(pinning.nodeCpus)}`;
}

function formatCpus(cpus: readonly number[]): string {
  const firsts = cpus.filter((cpu) => !cpus.includes(cpu - 1));
  const lasts = cpus.filter((cpu) => !cpus.includes(cpu + 1));
  const ranges = firsts.map((first, at) => [...new Set([first, lasts[at]])].join('-'));
  return `${cpus.length === 1 ? 'CPU' : 'CPUs'} ${ranges.join(',')}`;
}
