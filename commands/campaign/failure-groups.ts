import type { FindingGroup, Group, Outcome } from '../../core/run/campaign-summary.ts';
import type { Remark } from './digest.ts';
import { type ResultLine, countOperations } from './result-line.ts';

type CommandOf = (line: ResultLine) => string;

/** Groups runs by the causes of their findings, and keeps the smallest examples of each group. */
export interface FailureGroups {
  add(line: ResultLine): void;
  /** Returns the number of runs that have the outcome of this one for the same cause. */
  sizeOf(run: Pick<ResultLine, 'outcome' | 'kind'>): number;
  /** Whether this run is the first to have one of its other findings. */
  hasNewFinding(line: ResultLine): boolean;
  /** Records where a run was saved, which makes it an example. A shortened run has a `reason` of its own. */
  saved(line: ResultLine, path: string, reason?: string): void;
  /** Returns the directory of the smallest invalid run that has been saved. */
  findSmallestSavedFailure(): string | undefined;
  /**
   * Lists the groups in the order of `outcomes`, and within an outcome by their smallest example.
   */
  list(outcomes: readonly Outcome[], commandOf: CommandOf): readonly Group[];
  /** Lists the causes that decided no run, with the worst status first. */
  listOthers(commandOf: CommandOf): readonly FindingGroup[];
}

/** Examples kept per group in addition to saved runs. The rest are only counted. */
const maxExamples = 10;

const outcomesByStatus: ReadonlyMap<FindingGroup['status'], Outcome> = new Map([
  ['violation', 'invalid'],
  ['doubt', 'unknown'],
  ['excused', 'valid'],
  ['warning', 'valid'],
]);

/** The outcome of the runs that a cause has decided, or its status in those that it has not. */
type Category = Outcome | FindingGroup['status'];

interface GroupState {
  readonly category: Category;
  readonly kind: string;
  readonly excuse: string | undefined;
  count: number;
  smallest: ResultLine[];
  readonly saved: Map<ResultLine, SavedExample>;
}

interface SavedExample {
  readonly path: string;
  readonly reason: string | undefined;
}

export function createFailureGroups(): FailureGroups {
  const groups = new Map<string, GroupState>();
  const getGroup = (category: Category, kind = '', excuse?: string): GroupState => {
    const key = `${category} ${kind}${excuse === undefined ? '' : `; ${excuse}`}`;
    const group = groups.get(key) ?? {
      category,
      kind,
      excuse,
      count: 0,
      smallest: [],
      saved: new Map<ResultLine, SavedExample>(),
    };
    groups.set(key, group);
    return group;
  };
  const listGroupsOf = ({ outcome, kind, otherFindings = [] }: ResultLine): GroupState[] => [
    getGroup(outcome, kind),
    ...otherFindings.map((each) => getGroup(each.status, each.kind, each.excuse)),
  ];
  const select = (category: Category): GroupState[] =>
    [...groups.values()]
      .filter((group) => group.category === category && group.count > 0)
      .sort((one, other) => bySize(one.smallest[0], other.smallest[0]));
  return {
    add(line) {
      for (const group of listGroupsOf(line)) {
        group.count++;
        group.smallest = [...group.smallest, line].sort(bySize).slice(0, maxExamples);
      }
    },
    sizeOf: ({ outcome, kind }) => getGroup(outcome, kind).count,
    hasNewFinding: ({ otherFindings = [] }) =>
      otherFindings.some(
        ({ status, kind, excuse }) =>
          status !== 'warning' && getGroup(status, kind, excuse).count === 1,
      ),
    saved(line, path, reason) {
      for (const group of listGroupsOf(line)) group.saved.set(line, { path, reason });
    },
    findSmallestSavedFailure() {
      const saved = select('invalid').flatMap((group) => [...group.saved]);
      return saved.sort(([one], [other]) => bySize(one, other))[0]?.[1].path;
    },
    list: (outcomes, commandOf) =>
      outcomes.flatMap((outcome) =>
        select(outcome).map((group) => ({ outcome, ...describeGroup(group, commandOf) })),
      ),
    listOthers: (commandOf) =>
      [...outcomesByStatus].flatMap(([status, outcome]) =>
        select(status)
          .filter(({ kind }) => !groups.has(`${outcome} ${kind}`))
          .map((group) => {
            const excuse = quoteExcuse(group);
            return {
              status,
              outcome,
              ...describeGroup(group, commandOf),
              ...(excuse !== undefined && { excuse }),
            };
          }),
      ),
  };
}

function describeGroup(group: GroupState, commandOf: CommandOf): Omit<Group, 'outcome'> {
  const { kind, count, saved } = group;
  const examples = listExamples(group).map((line) => {
    const other = findRemark(group, line);
    return {
      combination: line.combination,
      seed: line.seed,
      reason: other?.reason ?? saved.get(line)?.reason ?? line.reason ?? '',
      operations: sizeOf(line),
      command: commandOf(line),
      path: saved.get(line)?.path ?? null,
      stack: other === undefined ? (line.stack ?? null) : null,
    };
  });
  return { kind, count, examples };
}

/** The excuse of a group has lost its numbers and its nodes, even within a path, so its smallest run speaks for it. */
function quoteExcuse(group: GroupState): string | undefined {
  const [line] = group.smallest;
  const stated = line && findRemark(group, line)?.statedExcuse;
  if (stated === undefined) return group.excuse;
  return group.count > 1 ? `${stated}, or the like` : stated;
}

function findRemark({ category, kind, excuse }: GroupState, line: ResultLine): Remark | undefined {
  return line.otherFindings?.find(
    (each) => each.status === category && each.kind === kind && each.excuse === excuse,
  );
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
