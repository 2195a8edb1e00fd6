import { type ExactNumber, isExactNumber } from '../core/exact-json.ts';
import type { Checker } from '../core/verdict/checker.ts';
import type { OpEvent } from '../core/history/event.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import { listLastFinalReads, nameReader } from './final-reads.ts';
import {
  type HistoryViolation,
  createEventTimeFormatter,
  createTally,
  createVerdict,
  describeUnsupportedOps,
  inconclusive,
  successOf,
  hasViolations,
} from './violations.ts';
import { formatValue } from './models/value.ts';

/** A node's report that it leads. The result of `leader` is an array of these. */
interface Leadership {
  /** Absent if the cluster has one leader. */
  readonly shard?: string;
  /** 0 if the system reports no terms. */
  readonly term: ExactNumber;
}

interface Claim extends Leadership {
  readonly event: OpEvent;
}

const name = 'leader-election';

/**
 * Checks that no term has two leaders (Ongaro and Ousterhout 2014, Election Safety), and that the
 * final reads show only one. Before them, a deposed leader may not know of its successor yet, so
 * claims without terms, or in different ones, may overlap. Each shard is a separate election. Time
 * is linear.
 */
export const leaderElection: Checker = {
  name,
  summary: 'no term had two leaders, and one leader remained after all faults were healed',
  isIrrevocable: hasViolations('sameTerm'),
  check(history) {
    const operations = operationsOf(history);
    const problem = describeUnsupportedOps(operations, ['leader']) ?? validateResults(operations);
    if (problem !== null) return inconclusive(name, problem);
    const at = createEventTimeFormatter(operations);
    const claims = operations.flatMap((operation) => listClaims(successOf(operation)));
    const finalClaims = listLastFinalReads(operations).flatMap((read) =>
      listClaims(successOf(read)),
    );

    const sameTerm = createTally();
    const numbered = claims.filter(({ term }) => term !== 0);
    const terms = Map.groupBy(numbered, ({ shard, term }) => JSON.stringify([shard, term]));
    for (const rivals of listRivals(terms.values())) {
      sameTerm.add(describeRivals(rivals, `in term ${rivals[0]?.term ?? 0}`, at));
    }
    const persistent = createTally();
    const shards = Map.groupBy(finalClaims, ({ shard }) => shard);
    for (const rivals of listRivals(shards.values())) {
      persistent.add(describeRivals(rivals, 'after all faults were healed', at));
    }

    const leaders = new Set(claims.map(({ event }) => nameReader(event)));
    const isLeaderless = shards.size === 0 || claims.some(({ shard }) => !shards.has(shard));
    const checkedTerms =
      terms.size === 0
        ? 'overlaps during faults were not checked, since `leader` reports no terms'
        : `each of ${terms.size} terms had one leader`;
    return createVerdict({
      checker: name,
      violations: { sameTerm, persistent },
      inconclusiveReasons: isLeaderless ? ['no node claimed to lead in the final reads'] : [],
      validSummary: `one leader${shards.size > 1 ? ' per shard' : ''} remained, of ${leaders.size} that led; ${checkedTerms}`,
      details: { leaders: [...leaders], terms: terms.size },
    });
  },
};

/** A node may have many clients, so a process does not identify a leader. */
function validateResults(operations: readonly Operation[]): string | null {
  const isLeadership = (item: unknown): boolean =>
    isExactNumber((item as Partial<Leadership> | null)?.term);
  for (const { node, value } of operations.flatMap((operation) => successOf(operation) ?? [])) {
    if (node === undefined) return 'expected each `leader` operation to name its `node`, got none';
    if (Array.isArray(value) && value.every(isLeadership)) continue;
    return `expected \`leader\` to return what its node leads, such as [] or [{"term": 3}], got ${formatValue(value)}`;
  }
  return null;
}

function listClaims(event: OpEvent | null): Claim[] {
  if (event === null) return [];
  return (event.value as unknown as readonly Leadership[]).map((leadership) => ({
    ...leadership,
    event,
  }));
}

/** Returns, for each group in which several nodes lead, the last claim of each node. */
function listRivals(groups: Iterable<readonly Claim[]>): Claim[][] {
  return [...groups]
    .map((claims) => [...new Map(claims.map((each) => [nameReader(each.event), each])).values()])
    .filter((rivals) => rivals.length > 1);
}

function describeRivals(
  rivals: readonly Claim[],
  when: string,
  at: (event: OpEvent) => string,
): HistoryViolation {
  const events = rivals.map(({ event }) => event);
  const shard = rivals[0]?.shard;
  const nodes = events.map((event) => `${nameReader(event)} at ${at(event)}`).join(', ');
  return {
    severity: rivals.length,
    message: `split brain: ${rivals.length} nodes claimed to lead${shard === undefined ? '' : ` ${JSON.stringify(shard)}`} ${when}: ${nodes}`,
    events,
    evidence: { nodes: events.map(nameReader) },
  };
}
