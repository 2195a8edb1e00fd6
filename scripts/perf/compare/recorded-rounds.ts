// Prints how often `dtest compare` reports a difference in benchmarks that are resampled from
// recorded rounds. Usage: node scripts/perf/compare/recorded-rounds.ts BENCHMARK_DIRECTORY...
import { benchToSide, listSubjects } from '../../../commands/bench/compare/bench-side.ts';
import { openBench } from '../../../commands/bench/compare/command/sources.ts';
import { computeMean, computeVariance } from '../../../commands/bench/compare/intervals.ts';
import { measureRecordedRate } from '../../../commands/bench/compare/testing/scenarios.ts';
import type { Bench } from '../../../core/run/bench.ts';

const trials = 10_000;
const ratios = [1, 0.85, 0.5];

/** The logarithms of the throughput of two systems relative to each other, by round and cell. */
type LogRatios = readonly (readonly number[])[];

/** Returns the log ratios of every pair of systems. Incomplete rounds are left out. */
function listLogRatios(bench: Bench): readonly LogRatios[] {
  const systems = listSubjects(bench).map((subject) => {
    const { cells } = benchToSide(bench, { label: '', path: '', subject, named: false });
    return cells.map(({ rounds }) => (rounds.throughput ?? []).map((each) => Math.log(each ?? 0)));
  });
  return systems.flatMap((one, at) =>
    systems.slice(at + 1).map((other) => {
      const rounds = (one[0] ?? []).map((_, round) =>
        one.map((cell, index) => (other[index]?.[round] ?? NaN) - (cell[round] ?? NaN)),
      );
      return rounds.filter((cells) => cells.every(Number.isFinite));
    }),
  );
}

/** Subtracts each cell's mean, which leaves the noise, and restores the variance that this costs. */
function removeDifference(rounds: LogRatios): LogRatios {
  const scale = Math.sqrt(rounds.length / (rounds.length - 1));
  const meanOf = (cell: number): number => computeMean(rounds.map((each) => each[cell] ?? NaN));
  return rounds.map((cells) => cells.map((value, cell) => scale * (value - meanOf(cell))));
}

const saved = await Promise.all(process.argv.slice(2).map(openBench));
const byBench = saved.map(({ bench }) => listLogRatios(bench));
// The benchmarks repeat one command, so the rounds of each pair of systems are concatenated.
const noise = (byBench[0] ?? []).flatMap((_, pair) =>
  removeDifference(byBench.flatMap((pairs) => pairs[pair] ?? [])),
);
if (noise.length < 6) throw new Error(`expected at least 6 paired rounds, got ${noise.length}`);

const deviations = (noise[0] ?? []).map((_, cell) => {
  const variance = computeVariance(noise.map((each) => each[cell] ?? NaN)) / 2;
  return `${(100 * Math.sqrt(variance)).toFixed(0)} %`;
});
process.stdout.write(`${noise.length} paired rounds; noise by cell: ${deviations.join(', ')}\n`);
process.stdout.write(`rounds\t${ratios.map((ratio) => `${ratio}×`).join('\t')}\n`);
for (const rounds of [3, 5, 'staged'] as const) {
  if (noise.length < 2 * (rounds === 'staged' ? 20 : rounds)) continue;
  const rates = ratios.map((ratio) => measureRecordedRate(noise, { rounds, ratio }, trials));
  const percentages = rates.map((rate) => `${(100 * rate).toFixed(1)} %`);
  process.stdout.write(`${rounds}\t${percentages.join('\t')}\n`);
}
