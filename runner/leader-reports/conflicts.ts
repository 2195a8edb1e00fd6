import { type History, findRespondingNode, operationsOf } from '../../core/history.ts';
import type { NodeId } from '../../core/node-id.ts';
import { isUpdate } from '../clients/operation-kinds.ts';
import type { Claim, ReportLog, ShardLog } from './report-log.ts';

/** Two reports that contradict each other. */
export interface Conflict {
  readonly anomaly: 'two leaders' | 'diverged replicas';
  readonly summary: string;
  /** The earlier report, and the later. */
  readonly reports: readonly [Report, Report];
  /** Why a correct system could report this. Absent if it cannot, unless a node has lost its data. */
  readonly doubt?: string | undefined;
}

interface Report {
  readonly node: NodeId;
  readonly timeNs: number;
  /** Its content, such as `leader in term 4`. */
  readonly text: string;
}

/** Lists the terms with two leaders, and the first divergence of each shard, in order of time. */
export function listConflicts(
  { shards }: ReportLog,
  history: History,
  reads: ReadonlySet<string>,
): Conflict[] {
  const elections = [...shards.values()].filter(({ claims }) => claims.size > 0);
  // dtest does not know to which shard an update belongs.
  const updates = elections.length === 1 ? { history, reads } : undefined;
  return [...shards]
    .flatMap(([name, shard]) => {
      const where = name === '' ? '' : ` of ${JSON.stringify(name)}`;
      return [...listRivals(shard, where, updates), ...listDivergence(shard, where)];
    })
    .sort((one, other) => one.reports[1].timeNs - other.reports[1].timeNs);
}

interface Updates {
  readonly history: History;
  readonly reads: ReadonlySet<string>;
}

function listRivals(shard: ShardLog, where: string, updates: Updates | undefined): Conflict[] {
  return [...shard.claims].flatMap(([term, claims]): Conflict | [] => {
    const [first, ...later] = claims.filter(({ untilNs }) => untilNs !== undefined);
    const proven = later.find((claim) => isOfOwnTerm(claim, shard, updates));
    const second = proven ?? later[0];
    if (first === undefined || second === undefined) return [];
    const text = `leader in term ${term}${where}`;
    const toReport = ({ node, sinceNs }: Claim): Report => ({ node, timeNs: sinceNs, text });
    return {
      anomaly: 'two leaders',
      summary: `two leaders in term ${term}${where}: ${first.node} from ${formatTime(first.sinceNs)}, and ${second.node} from ${formatTime(second.sinceNs)}`,
      reports: [toReport(first), toReport(second)],
      doubt: proven
        ? undefined
        : `${second.node} is not known to have committed anything, and may have reported the term of its last entry`,
    };
  });
}

/**
 * Whether a leader was elected in the term that it reports. Some systems, such as etcd and MongoDB,
 * report the term of the last applied entry, so a new leader has its predecessor's until it commits.
 */
function isOfOwnTerm(claim: Claim, shard: ShardLog, updates: Updates | undefined): boolean {
  const { term, sinceNs, untilNs = sinceNs, hasRaisedTerm } = claim;
  if (!shard.hasLaggingTerms && (hasRaisedTerm || shard.hasElectionTerms)) return true;
  if (updates === undefined) return false;
  return operationsOf(updates.history).some((operation) => {
    const { invoke, complete } = operation;
    if (complete?.phase !== 'ok' || invoke.timeNs <= sinceNs || complete.timeNs >= untilNs)
      return false;
    const node = findRespondingNode(operation);
    return (
      node !== undefined &&
      isUpdate(invoke, updates.reads) &&
      complete.timeNs < shard.getLastInTermNs(node, term)
    );
  });
}

const maxHashLength = 80;

function listDivergence({ divergence }: ShardLog, where: string): Conflict[] {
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
      anomaly: 'diverged replicas',
      summary: `diverged replicas: the state at ${position} had the hash ${hashes.join(', but ')}`,
      reports: [toReport(first), toReport(second)],
    },
  ];
}

function formatTime(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(3)} s`;
}
