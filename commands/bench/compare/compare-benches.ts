import type { Bench } from '../../../core/run/bench.ts';
import type { Comparison } from '../../../core/run/comparison.ts';
import { benchToSide, listSubjects, getCellKey, hasSeveralSubjects } from './bench-side.ts';
import type { Basis } from './compare-sides.ts';
import {
  type ComparisonCriteria,
  type ComparisonRequest,
  buildComparison,
} from './build-comparison.ts';
import { computeMean, computeVariance } from './intervals.ts';
import { isRatio } from './metrics.ts';
import type { Side } from './sides.ts';
import { minSessions, estimateRatioSpread } from './spread.ts';
import { falseAlarmRate, findStageAlpha } from './stages.ts';
import { listFactDifferences } from './warnings.ts';
import { listMeasuredSubjects, listUnequalTerms } from '../../../reports/benchmark/subjects.ts';
import { describePublishedPorts } from '../../../reports/benchmark/notes.ts';

/** A saved benchmark and its directory. */
export interface SavedBench {
  readonly bench: Bench;
  readonly path: string;
  /** Name shown in tables. */
  readonly label: string;
  /** Other benchmarks of the same systems, used to estimate session-to-session variation. */
  readonly siblings?: readonly Bench[];
}

/** Basis for systems whose rounds were interleaved in one benchmark. */
const interleavedBasis: Basis = {
  paired: true,
  betweenSessions: () => 0,
  description:
    'The systems were interleaved in one benchmark, so rounds are compared in pairs and machine drift affects both equally. Each change is a geometric mean of their ratios, with a t interval.',
};

/**
 * Lower bound on the variation between sessions, and the value assumed without sibling benchmarks
 * (see README.md). Sessions vary more than their rounds do, because of background load and
 * the layout of memory and files.
 */
const minSessionSpread = 0.02;
const defaultSessionSpread = 0.05;

function separateSessionsBasis(first: SavedBench, named: boolean): Basis {
  const { siblings = [] } = first;
  const sides = [first.bench, ...siblings].map((bench) =>
    benchToSide(bench, { label: '', path: '', named }),
  );
  const cells = sides.flatMap((side) => side.cells);
  const isKnown = sides.length >= minSessions;
  const allowed = isKnown
    ? `the intervals allow for the differences between ${sides.length} earlier benchmarks`
    : `the intervals allow for a standard deviation of ${100 * defaultSessionSpread} %`;
  return {
    paired: false,
    betweenSessions(figure, { key }) {
      if (!isRatio(figure)) return 0;
      const samples = cells
        .filter((cell) => cell.key === key)
        .map(({ rounds }) => (rounds[figure] ?? []).filter((value) => value !== null));
      const usable = samples.filter((values) => values.length > 1 && computeMean(values) > 0);
      const within = usable.map(
        (values) => computeVariance(values) / values.length / computeMean(values) ** 2,
      );
      return Math.max(
        minSessionSpread,
        estimateRatioSpread(usable.map(computeMean), within) ?? defaultSessionSpread,
      );
    },
    description:
      'These benchmarks ran at different times, so changes on the machine may appear as a ' +
      `difference; ${allowed}. Measure both systems in one benchmark for a more reliable result. ` +
      'Each change is a ratio of geometric means, with a t interval.',
  };
}

/** An open loop fixes the throughput, so its headline is about latency. */
function chooseMethod({
  cells,
  rounds,
  isStaged,
}: Bench): Pick<ComparisonRequest, 'headline' | 'alpha'> {
  const lastRound = Math.max(0, ...rounds.map(({ round }) => round));
  return {
    headline: cells.every(({ load }) => load.kind === 'open') ? 'p99' : 'throughput',
    alpha: isStaged === true ? findStageAlpha(lastRound) : falseAlarmRate,
  };
}

/**
 * Compares benchmarks with the first one. Given a single benchmark, compares its systems with its
 * first system. Cells are matched by their parameters, and also by system if a benchmark has
 * several.
 */
export function compareBenches(
  saved: readonly [SavedBench, ...SavedBench[]],
  criteria: ComparisonCriteria,
): Comparison {
  const [first, ...others] = saved;
  if (others.length === 0) return compareSubjects(first, criteria);
  const several = hasSeveralSubjects(saved.map(({ bench }) => bench));
  const side = ({ bench, path, label }: SavedBench): Side =>
    benchToSide(bench, { label, path, named: several });
  return buildComparison({
    ...criteria,
    ...chooseMethod((others.at(-1) ?? first).bench),
    kind: 'benches',
    basis: separateSessionsBasis(first, several),
    sides: [side(first), ...others.map(side)],
    unequal: listUnequalBenches(saved, several),
    warnings: [
      ...warnOfPublishedPorts(saved),
      ...others.flatMap((other) => benchDifferences(first, other)),
    ],
  });
}

/** Returns whether two benchmarks have a cell with the same parameters. */
export function haveCommonCell(one: Bench, other: Bench): boolean {
  const named = hasSeveralSubjects([one, other]);
  const keys = new Set(one.cells.map((cell) => getCellKey(cell, named)));
  return other.cells.some((cell) => keys.has(getCellKey(cell, named)));
}

function compareSubjects(saved: SavedBench, criteria: ComparisonCriteria): Comparison {
  const { bench, path } = saved;
  const [first, ...others] = listSubjects(bench);
  if (first === undefined || others.length === 0) {
    throw new Error(
      `expected two results to compare, got one benchmark of ${first ?? 'nothing'} alone; name another run, or measure two systems in one benchmark`,
    );
  }
  const side = (subject: string): Side =>
    benchToSide(bench, { label: subject, path, subject, named: false });
  return buildComparison({
    ...criteria,
    ...chooseMethod(bench),
    kind: 'benches',
    basis: interleavedBasis,
    sides: [side(first), ...others.map(side)],
    unequal: listUnequalTerms(listMeasuredSubjects(bench)),
    warnings: warnOfPublishedPorts([saved]),
  });
}

/** If cells are matched by subject, each subject is compared only with its namesakes. */
function listUnequalBenches(saved: readonly SavedBench[], named: boolean): string[] {
  const all = saved.flatMap(({ bench, label }) =>
    listMeasuredSubjects(bench).map((subject) => ({ subject, label })),
  );
  return [...Map.groupBy(all, ({ subject }) => named && subject.name).values()].flatMap((group) =>
    listUnequalTerms(
      group.map(({ subject, label }) => ({
        ...subject,
        name: named ? `${subject.name} in ${label}` : label,
      })),
    ),
  );
}

function warnOfPublishedPorts(saved: readonly SavedBench[]): string[] {
  return saved.flatMap(({ bench, label }) => {
    const warning = describePublishedPorts(bench);
    if (warning === null) return [];
    return saved.length === 1 ? warning : `${label}: ${warning}`;
  });
}

function benchDifferences(one: SavedBench, other: SavedBench): readonly string[] {
  const differing = [
    ...subjectDifferences(one.bench, other.bench),
    ...listFactDifferences(one.bench.facts, other.bench.facts),
    ...(one.bench.warmUpRule === other.bench.warmUpRule ? [] : ['the warm-up rule']),
    ...(isPinned(one.bench) === isPinned(other.bench) ? [] : ['CPU pinning']),
  ];
  if (differing.length === 0) return [];
  return [`${other.label} differs from the baseline in ${differing.join(', ')}`];
}

function isPinned({ pinning }: Bench): boolean {
  return pinning !== undefined && !('whyNot' in pinning);
}

function subjectDifferences(one: Bench, other: Bench): readonly string[] {
  const [before, after] = [one, other].map((bench) => listSubjects(bench).toSorted().join(', '));
  return before === after ? [] : [`systems (${before} → ${after})`];
}
