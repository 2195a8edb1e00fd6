import type { Bench, BenchCell, BenchRound, FailedRound } from '../../../core/run/bench.ts';
import { describeCell, describeSubjectCell } from '../../../reports/benchmark/cell-labels.ts';
import { findLimit } from '../../../reports/benchmark/cells.ts';
import { type MeasuredRound, measureRound } from '../../../reports/benchmark/round-metrics.ts';
import { findStallMs } from '../../../reports/benchmark/stalls.ts';
import type { Rounds, Side } from './sides.ts';
import { decideBench } from '../analysis/conditions.ts';

export interface BenchSideOptions {
  readonly label: string;
  readonly path: string;
  /** Include only the cells of this subject. */
  readonly subject?: string;
  /** Whether matching cells must also have the same subject name. */
  readonly named: boolean;
}

/** Converts a saved benchmark, or one of its subjects, to one side of a comparison. */
export function benchToSide(bench: Bench, { label, path, subject, named }: BenchSideOptions): Side {
  const cells = bench.cells.filter((cell) => subject === undefined || cell.subject === subject);
  const cellIds = new Set(cells.map(({ id }) => id));
  const rounds = bench.rounds.filter(({ cell }) => cellIds.has(cell));
  const failures = (bench.failures ?? []).filter(({ cell }) => cellIds.has(cell));
  const lastRound = Math.max(0, ...bench.rounds.map(({ round }) => round));
  return {
    label,
    paths: [path],
    startedAt: bench.startedAt,
    command: bench.command,
    valid: decideBench({ ...bench, rounds, failures }).valid,
    lacksRounds: bench.isUnfinished === true || failures.length > 0,
    isSearch: bench.objectives.length > 0,
    cells: cells.map((cell) => {
      const own = rounds.filter((round) => round.cell === cell.id);
      const measured = new Map(own.map((round) => [round.round, measureRound(round)]));
      return {
        name: subject === undefined ? cell.id : conditionsOf(cell),
        label: (named ? describeSubjectCell : describeCell)(cell, bench.cells),
        key: getCellKey(cell, named),
        rounds: metricsByRound(measured, lastRound),
        lowerBounds: [...measured.values()].flatMap(({ lowerBounds }) => lowerBounds),
        caveats: collectCaveats(
          own,
          failures.filter((each) => each.cell === cell.id),
        ),
        isGeneratorLimited: findLimit(own) !== null,
        isDelayLimited: own.some(({ network }) => network?.limitedBy != null),
      };
    }),
  };
}

/** Lists the distinct subjects (systems with their settings) of a benchmark. */
export function listSubjects({ cells }: Bench): readonly string[] {
  return [...new Set(cells.map(({ subject }) => subject))];
}

/** Returns whether cells are matched by subject too, because a benchmark has several. */
export function hasSeveralSubjects(benches: readonly Bench[]): boolean {
  return benches.some((bench) => listSubjects(bench).length > 1);
}

/** Builds the matching key of a cell from its parameters, with its subject only if `named`. */
export function getCellKey(cell: BenchCell, named: boolean): string {
  const { subject, world, nodes, load, mix, keys, valueBytes, fault, geography } = cell;
  const conditions = [world, nodes, load, mix.shares, keys, valueBytes, fault, geography];
  return JSON.stringify(named ? [subject, ...conditions] : conditions);
}

/** Returns the cell id without the subject, which has a separate column: `n3 c64 r0.5`. */
function conditionsOf({ id, subject }: BenchCell): string {
  return id.startsWith(`${subject} `) ? id.slice(subject.length + 1) : id;
}

/**
 * Indexes metrics by round number, with `null` for missing rounds, so that rounds can be paired.
 */
function metricsByRound(rounds: ReadonlyMap<number, MeasuredRound>, lastRound: number): Rounds {
  const names = new Set([...rounds.values()].flatMap(({ metrics }) => Object.keys(metrics)));
  const numbers = Array.from({ length: lastRound }, (_, at) => at + 1);
  return Object.fromEntries(
    [...names].map((name) => [
      name,
      numbers.map((number) => rounds.get(number)?.metrics[name] ?? null),
    ]),
  );
}

function collectCaveats(
  rounds: readonly BenchRound[],
  failures: readonly FailedRound[],
): readonly string[] {
  const describe = (is: (round: BenchRound) => boolean, what: string): string[] => {
    const { length } = rounds.filter(is);
    return length === 0 ? [] : [`${length} of ${rounds.length} rounds ${what}`];
  };
  const isLimited = (round: BenchRound): boolean => findLimit([round]) !== null;
  const isInvalid = ({ verdict }: BenchRound): boolean => verdict.valid === 'invalid';
  const isUnknown = ({ verdict, counts }: BenchRound): boolean =>
    verdict.valid === 'unknown' && counts.ok > 0;
  const result = [
    ...describe(isLimited, `limited by ${findLimit(rounds) ?? ''}`),
    ...describe(isInvalid, `failed the check (${rounds.find(isInvalid)?.verdict.reason ?? ''})`),
    ...describe(isUnknown, `had no verdict (${rounds.find(isUnknown)?.verdict.reason ?? ''})`),
    ...describe(
      ({ unissued }) => unissued > 0,
      'did not send all operations that were due, so their real latencies are worse than shown',
    ),
    ...describe(
      ({ faults }) => faults.some(({ recoveredAfterMs }) => recoveredAfterMs === null),
      'never recovered to 90 % of the pre-fault throughput',
    ),
    ...describe(
      ({ hasIntegerValues }) => hasIntegerValues === true,
      'used small integers instead of values of the given size',
    ),
    ...describe((round) => findStallMs(round) !== null, 'stalled without a fault'),
    ...describe(({ counts }) => counts.ok === 0, 'had no successful operation'),
  ];
  if (failures.length === 0) return result;
  const attempts = rounds.length + failures.length;
  const why = failures[0]?.why ?? '';
  return [`${failures.length} of ${attempts} rounds could not be measured (${why})`, ...result];
}
