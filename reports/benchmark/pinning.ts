import type { Pinning } from '../../core/bench.ts';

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
