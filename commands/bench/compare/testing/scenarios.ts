import { type Rng, rngOf } from '../../../../core/math/rng.ts';
import { buildComparison } from '../build-comparison.ts';
import type { Basis } from '../compare-sides.ts';
import type { Side } from '../sides.ts';
import { falseAlarmRate, stages } from '../stages.ts';
import { sampleNormal } from './normal.ts';

/** A simulated benchmark of two systems whose true ratio is known. */
export interface Scenario {
  readonly name: string;
  /** The candidate's true throughput relative to the baseline's. */
  readonly ratio: number;
  /** For each cell, the relative standard deviation of a round. */
  readonly noise: readonly number[];
  /** `staged` uses every stage that a benchmark without `--rounds` can reach. */
  readonly rounds: number | 'staged';
  /** Whether the systems ran in separate benchmarks instead of interleaved. */
  readonly isSeparate?: boolean;
  /** The share of rounds that a disturbance slows down by 30 %. */
  readonly outliers?: number;
  /** The accepted range of the share of benchmarks that report a difference. */
  readonly target?: { readonly min: number } | { readonly max: number };
}

const fourCells = [0.2, 0.2, 0.2, 0.2];
const threeCells = [0.05, 0.05, 0.05];
const identical = { ratio: 1, target: { max: falseAlarmRate } };

/** The scenarios of the table of error rates in commands/bench/compare/README.md. */
export const scenarios: readonly Scenario[] = [
  { name: 'identical, four cells, 20 % noise', ...identical, noise: fourCells, rounds: 3 },
  { name: 'identical, four cells, 20 % noise', ...identical, noise: fourCells, rounds: 10 },
  { name: 'identical, three cells, 5 % noise', ...identical, noise: threeCells, rounds: 'staged' },
  {
    name: 'identical, four cells, 10 to 20 % noise',
    ...identical,
    noise: [0.1, 0.14, 0.2, 0.2],
    rounds: 3,
  },
  {
    name: 'identical, three cells, 5 % noise, outliers',
    ...identical,
    noise: threeCells,
    rounds: 5,
    outliers: 0.1,
  },
  {
    name: 'identical, three cells, separate benchmarks',
    ...identical,
    noise: threeCells,
    rounds: 5,
    isSeparate: true,
  },
  {
    name: 'identical, one of four cells three times as noisy',
    ...identical,
    noise: [0.05, 0.05, 0.05, 0.15],
    rounds: 3,
  },
  {
    name: 'identical, two of four cells three times as noisy',
    ...identical,
    noise: [0.05, 0.05, 0.15, 0.15],
    rounds: 3,
  },
  {
    name: 'identical, two of four cells three times as noisy',
    ...identical,
    noise: [0.05, 0.05, 0.15, 0.15],
    rounds: 5,
  },
  {
    name: 'half as fast, four cells, 20 % noise',
    ratio: 0.5,
    noise: fourCells,
    rounds: 3,
    target: { min: 0.95 },
  },
  {
    name: '15 % slower, three cells, 5 % noise',
    ratio: 0.85,
    noise: threeCells,
    rounds: 'staged',
    target: { min: 0.9 },
  },
  {
    name: '15 % slower, one cell, 5 % noise',
    ratio: 0.85,
    noise: [0.05],
    rounds: 'staged',
    target: { min: 0.9 },
  },
];

/** The standard deviation of the ratio between two separate benchmarks. */
const sessionSpread = 0.05;

/** Returns the share of simulated benchmarks in which some cell shows a difference. */
export function measureDetectionRate(scenario: Scenario, trials: number): number {
  const { name, rounds, isSeparate = false } = scenario;
  const rng = rngOf(1, `${name}/${rounds}`);
  let detected = 0;
  for (let trial = 0; trial < trials; trial++) {
    const count = countRounds(rounds);
    const shift = isSeparate ? Math.exp(sessionSpread * sampleNormal(rng)) : 1;
    const baseline = simulateCells(scenario, count, 1, rng);
    const candidate = simulateCells(scenario, count, scenario.ratio * shift, rng);
    if (showsDifference(baseline, candidate, scenario)) detected += 1;
  }
  return detected / trials;
}

/**
 * Like `measureDetectionRate`, with recorded noise: the log ratios of two equally fast systems, by
 * round and cell. Each trial draws distinct rounds, and swaps the systems of each at random.
 */
export function measureRecordedRate(
  noise: readonly (readonly number[])[],
  scenario: Pick<Scenario, 'rounds' | 'ratio'>,
  trials: number,
): number {
  const rng = rngOf(1, `recorded/${scenario.rounds}`);
  let detected = 0;
  for (let trial = 0; trial < trials; trial++) {
    const drawn = rng.shuffle(noise).slice(0, countRounds(scenario.rounds));
    const signs = drawn.map(() => (rng.float() < 0.5 ? -1 : 1));
    const candidate = (noise[0] ?? []).map((_, cell) =>
      drawn.map((each, at) => scenario.ratio * Math.exp((signs[at] ?? 1) * (each[cell] ?? 0))),
    );
    const baseline = candidate.map((values) => values.map(() => 1));
    if (showsDifference(baseline, candidate, scenario)) detected += 1;
  }
  return detected / trials;
}

function countRounds(rounds: Scenario['rounds']): number {
  return rounds === 'staged' ? Math.max(...stages.map((stage) => stage.rounds)) : rounds;
}

/** Returns whether any cell shows a difference at any point at which the benchmark could stop. */
function showsDifference(
  baseline: readonly number[][],
  candidate: readonly number[][],
  { rounds, isSeparate = false }: Pick<Scenario, 'rounds' | 'isSeparate'>,
): boolean {
  const looks = rounds === 'staged' ? stages : [{ rounds, alpha: falseAlarmRate }];
  const basis: Basis = {
    paired: !isSeparate,
    betweenSessions: () => (isSeparate ? sessionSpread : 0),
    description: '',
  };
  return looks.some(({ rounds: used, alpha }) =>
    buildComparison({
      kind: 'benches',
      sides: [toSide('baseline', baseline, used), toSide('candidate', candidate, used)],
      basis,
      alpha,
      gates: [],
      metrics: ['throughput'],
      warnings: [],
    }).rows.some(({ outcome }) => outcome === 'different'),
  );
}

function simulateCells(
  { noise, outliers = 0 }: Scenario,
  rounds: number,
  speed: number,
  rng: Rng,
): number[][] {
  return noise.map((deviation) =>
    Array.from({ length: rounds }, () => {
      const disturbance = rng.float() < outliers ? 0.7 : 1;
      return 1000 * speed * disturbance * Math.exp(deviation * sampleNormal(rng));
    }),
  );
}

export function toSide(label: string, cells: readonly number[][], rounds: number): Side {
  return {
    label,
    paths: [],
    startedAt: '',
    command: '',
    valid: 'valid',
    cells: cells.map((values, at) => ({
      name: `c${at}`,
      label: `c${at}`,
      key: `c${at}`,
      rounds: { throughput: values.slice(0, rounds) },
      caveats: [],
    })),
  };
}
