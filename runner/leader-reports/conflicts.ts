import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Divergence, TwoLeaders } from '../findings/observation.ts';
import type { IncarnationSpan } from '../verdict/incarnation-spans.ts';
import type { Claim, ReportLog, ShardLog } from './report-log.ts';

/** Two reports that contradict each other. */
export type Conflict = (TwoLeaders | Divergence) & {
  readonly summary: string;
  /** The earlier report, and the later. */
  readonly reports: readonly [Report, Report];
};

interface Report {
  readonly node: NodeId;
  readonly timeNs: number;
  /** Its content, such as `leader in term 4`. */
  readonly text: string;
}

/** An acknowledged update. */
export interface Update {
  /** The node that responded. */
  readonly node: NodeId;
  readonly invokedNs: number;
  readonly completedNs: number;
}

/** What happened beside the reports. */
export interface RunEvents {
  /** Each iteration begins again. They may not fit into memory. */
  readonly updates: Iterable<Update>;
  readonly incarnations: readonly Pick<IncarnationSpan, 'node' | 'startNs'>[];
}

/** A quick test, which is true whenever `listConflicts` can find anything. */
export function mayHaveConflicts({ shards }: ReportLog): boolean {
  return [...shards.values()].some(
    ({ claims, divergence, lastingDivergence }) =>
      (divergence ?? lastingDivergence) !== undefined ||
      [...claims.values()].some(({ length }) => length > 1),
  );
}

/** Lists the pairs of leaders of one term, and one divergence of each shard, in order of time. */
export function listConflicts({ shards, declared }: ReportLog, events: RunEvents): Conflict[] {
  // dtest does not know to which shard an update belongs.
  const known = shards.size === 1 ? events : { ...events, updates: [] };
  // Unless it is declared to be atomic, one report may have an old role and a new term.
  const counts = ({ sinceNs, untilNs }: Claim): boolean =>
    declared.term === 'election' || untilNs >= sinceNs;
  return [...shards]
    .flatMap(([name, shard]) => {
      const where = name === '' ? '' : ` of ${JSON.stringify(name)}`;
      const rivals = [...shard.claims.values()]
        .flatMap((claims) => listPairs(claims.filter(counts)))
        .map((pair) => ({ ...observeRivals(pair, shard, known), ...describeRivals(pair, where) }))
        // By this declaration, every new leader reports the old term until it commits.
        .filter(({ hasCommitted }) => hasCommitted || declared.term !== 'last-entry');
      return [...rivals, ...listDivergence(shard, where)];
    })
    .sort((one, other) => one.atNs - other.atNs);
}

type Rivals = readonly [Claim, Claim];

function listPairs(claims: readonly Claim[]): Rivals[] {
  return claims.flatMap((first, at) => claims.slice(at + 1).map((next): Rivals => [first, next]));
}

/** The facts that can make a violation hold for either order of the claims, and stay true with more reports. */
function observeRivals(
  rivals: Rivals,
  shard: ShardLog,
  { updates, incarnations }: RunEvents,
): TwoLeaders {
  const [first, second] = rivals;
  const { term } = first;
  const isOfTerm = ({ node, completedNs }: Update): boolean =>
    rivals.some((claim) => claim.node === node && completedNs < claim.untilNs) ||
    [node, first.node, second.node].every((id) => completedNs < shard.getLastInTermNs(id, term));
  const hasRestartedSince = (claim: Claim, other: Claim): boolean =>
    incarnations.some(
      ({ node, startNs }) =>
        node === claim.node && startNs > other.sinceNs && startNs < claim.untilNs,
    );
  // A candidate of the term cannot serve, and a follower cannot win it any more.
  const hasFollowed = Iterator.from(updates).some(
    ({ node, invokedNs, completedNs }) =>
      node === second.node &&
      invokedNs > first.sinceNs &&
      completedNs < shard.getLastFollowingNs(node, term) &&
      completedNs < second.sinceNs,
  );
  const following = `${second.node} had served as a follower in that term, so its term did not rise at its election`;
  return {
    kind: 'two-leaders',
    atNs: second.sinceNs,
    hasCommitted: Iterator.from(updates).some(
      (each) => each.invokedNs > second.sinceNs && isOfTerm(each),
    ),
    areClaimsNew:
      (first.isNew && second.isNew) ||
      hasRestartedSince(second, first) ||
      hasRestartedSince(first, second),
    signOfLag: shard.termLag ?? (hasFollowed ? following : undefined),
  };
}

function describeRivals(
  [first, second]: Rivals,
  where: string,
): Pick<Conflict, 'summary' | 'reports'> {
  const text = `leader in term ${first.term}${where}`;
  const toReport = ({ node, sinceNs }: Claim): Report => ({ node, timeNs: sinceNs, text });
  return {
    summary: `two leaders in term ${first.term}${where}: ${first.node} from ${formatTime(first.sinceNs)}, and ${second.node} from ${formatTime(second.sinceNs)}`,
    reports: [toReport(first), toReport(second)],
  };
}

const maxHashLength = 80;

function listDivergence(shard: ShardLog, where: string): Conflict[] {
  const { divergence: earliest, lastingDivergence, hashLag } = shard;
  // The earliest difference is closest to the cause, unless it may only be lag.
  const divergence =
    (hashLag === undefined ? earliest : undefined) ?? lastingDivergence ?? earliest;
  if (divergence === undefined) return [];
  const [first, second] = divergence;
  const position = `applied index ${first.index}${where}`;
  const quote = (hash: string): string => JSON.stringify(hash.slice(0, maxHashLength));
  const toReport = ({ node, sinceNs, hash }: typeof first): Report => ({
    node,
    timeNs: sinceNs,
    text: `hash ${quote(hash)} at ${position}`,
  });
  const hashes = divergence.map(
    ({ node, hash, sinceNs }) => `${quote(hash)} on ${node} at ${formatTime(sinceNs)}`,
  );
  return [
    {
      kind: 'diverged-replicas',
      atNs: second.sinceNs,
      isLasting: lastingDivergence !== undefined,
      signOfLag: hashLag,
      summary: `diverged replicas: the state at ${position} had the hash ${hashes.join(', but ')}`,
      reports: [toReport(first), toReport(second)],
    },
  ];
}

function formatTime(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(3)} s`;
}
