import type { Group, Outcome } from '../reports/campaign/campaign-summary.ts';
import { type ResultLine, countOperations } from './result-line.ts';

/** Groups runs by outcome and failure kind, and keeps the smallest examples of each group. */
export interface FailureGroups {
  add(line: ResultLine): void;
  /** Returns the number of runs added to this run's group. */
  sizeOf(line: ResultLine): number;
  /** Records where a run was saved. A saved run is always listed as an example. */
  saved(line: ResultLine, path: string): void;
  /**
   * Lists the groups in the order of `outcomes`, and within an outcome by their smallest example.
   */
  list(outcomes: readonly Outcome[], commandOf: (line: ResultLine) => string): readonly Group[];
}

/** Examples kept per group in addition to saved runs. The rest are only counted. */
const maxExamples = 10;

interface GroupState {
  readonly outcome: Outcome;
  readonly kind: string;
  count: number;
  smallest: ResultLine[];
  readonly saved: Map<ResultLine, string>;
}

/** Creates a collector that groups runs by outcome and failure kind. */
export function createFailureGroups(): FailureGroups {
  const groups = new Map<string, GroupState>();
  const groupFor = ({ outcome, kind = '' }: ResultLine): GroupState => {
    const key = `${outcome} ${kind}`;
    const known = groups.get(key);
    if (known !== undefined) return known;
    const fresh: GroupState = { outcome, kind, count: 0, smallest: [], saved: new Map() };
    groups.set(key, fresh);
    return fresh;
  };
  return {
    add(line) {
      const group = groupFor(line);
      group.count++;
      group.smallest = [...group.smallest, line].sort(bySize).slice(0, maxExamples);
    },
    sizeOf: (line) => groupFor(line).count,
    saved: (line, path) => void groupFor(line).saved.set(line, path),
    list(outcomes, commandOf) {
      const wanted = [...groups.values()].filter(
        ({ outcome, count }) => count > 0 && outcomes.includes(outcome),
      );
      return wanted
        .map((group) => ({ group, lines: listExamples(group) }))
        .sort(
          (one, other) =>
            outcomes.indexOf(one.group.outcome) - outcomes.indexOf(other.group.outcome) ||
            bySize(one.lines[0], other.lines[0]),
        )
        .map(({ group, lines }) => ({
          outcome: group.outcome,
          kind: group.kind,
          count: group.count,
          examples: lines.map((line) => ({
            combination: line.combination,
            seed: line.seed,
            reason: line.reason ?? '',
            operations: sizeOf(line),
            command: commandOf(line),
            path: group.saved.get(line) ?? null,
            stack: line.stack ?? null,
          })),
        }));
    },
  };
}

/** Returns the distinct examples, smallest first. */
function listExamples({ smallest, saved }: GroupState): ResultLine[] {
  return [...new Set([...smallest, ...saved.keys()])].sort(bySize);
}

/** The size of an example: the number of operations up to the violation. */
function sizeOf(line: ResultLine): number {
  return line.toViolation ?? countOperations(line);
}

function bySize(one: ResultLine | undefined, other: ResultLine | undefined): number {
  if (one === undefined || other === undefined) return 0;
  const size = sizeOf(one) - sizeOf(other);
  return size || one.combination - other.combination || one.seed - other.seed;
}
