// The fourth property: every node, fault and key that a summary names agrees with the subject's record.
import type { Cause, FaultLink, FaultRelation } from '../../core/verdict/cause.ts';
import type { Trial } from './execute.ts';
import { keyPrefix } from './world/cluster.ts';
import type { ClusterRecord, NodeEvent } from './world/record.ts';

type Events = readonly NodeEvent['kind'][];

/** A form of words, and what a cluster must have recorded to justify it. */
interface Phrase {
  readonly pattern: RegExp;
  isTrue(record: ClusterRecord, ...groups: string[]): boolean;
}

/** What each fault does to at least one node. */
const eventsByFault: Readonly<Record<string, Events>> = {
  partition: ['cut-off'],
  kill: ['killed'],
  stop: ['stopped'],
  restart: ['killed', 'stopped'],
  pause: ['paused'],
};

const eventsByRelation: Readonly<Partial<Record<FaultRelation, Events>>> = {
  'cut-off': ['cut-off'],
  paused: ['paused'],
  restarted: ['killed', 'stopped', 'crashed'],
};

const phrases: readonly Phrase[] = [
  {
    pattern: /((?:n\d(?: \(leader\))?, )*n\d)(?: \(leader\))? (killed|stopped|paused|cut off)\b/g,
    isTrue: (record, nodes, verb) =>
      (nodes.match(/n\d/g) ?? []).every((node) => hasEvent(record, [verb.replace(' ', '-')], node)),
  },
  {
    pattern: /(?:crash on (n\d)|(n\d) exited with code)/g,
    isTrue: (record, ...nodes) => hasEvent(record, ['crashed'], nodes.find(Boolean)),
  },
  {
    pattern: /(n\d) (?:reports that it is |\()leader in term (\d+)/g,
    isTrue: (record, node, term) => listElections(record)[Number(term) - 1]?.node === node,
  },
  {
    pattern: /follower of (n\d) in term (\d+)/g,
    isTrue: (record, node, term) => listElections(record)[Number(term) - 1]?.node === node,
  },
  {
    pattern: /(n\d) took over/g,
    isTrue: (record, node) =>
      listElections(record)
        .slice(1)
        .some((each) => each.node === node),
  },
  {
    pattern: /(?<=had an effect: (?:[a-z]+ \d+, )*)([a-z]+) [1-9]/g,
    isTrue: (record, fault) => hasEvent(record, eventsByFault[fault] ?? []),
  },
];

/** Lists what the summary of a trial says, although it did not happen. */
export function listFalseClaims({ reason, text, causes, records }: Trial): string[] {
  const summary = `${reason} ${text}`.replaceAll(/\s+/g, ' ');
  const ofWords = phrases.flatMap((phrase) =>
    [...summary.matchAll(phrase.pattern)]
      .filter(([, ...groups]) => !records.some((record) => phrase.isTrue(record, ...groups)))
      .map(([words]) => `it says "${words}"`),
  );
  const ofCauses = causes.flatMap(({ seed, cause }) => {
    const own = records.filter((record) => record.seed === seed);
    return [checkViolation(cause, own), checkLink(cause, own)].filter((each) => each !== undefined);
  });
  return [...new Set([...ofWords, ...ofCauses])];
}

/** Whether none of the violations that a trial reports is real. */
export function hasOnlyFalseViolations({ causes, records }: Trial): boolean {
  if (records.every(({ damage }) => damage.length === 0)) return true;
  return (
    causes.length > 0 && causes.every(({ cause }) => checkViolation(cause, records) !== undefined)
  );
}

/** A violation must be on a key that the bug has damaged, and a crash or a report on a node that had it. */
function checkViolation(
  { violation }: Cause,
  records: readonly ClusterRecord[],
): string | undefined {
  const damage = records.flatMap((record) => record.damage);
  if (violation.kind === 'anomaly') {
    const { key } = violation;
    const isTrue = key === undefined || damage.some((each) => each.key === keyPrefix + key);
    return isTrue ? undefined : `it names key ${key}, which is intact`;
  }
  const { kind, node, summary } = violation;
  const isRace = kind === 'logged-failure' && summary.includes('data race');
  const isTrue =
    (kind === 'crash' || isRace) &&
    records.some((record) => hasEvent(record, [isRace ? 'raced' : 'crashed'], node));
  return isTrue ? undefined : `it reports a failure that did not occur: ${summary}`;
}

function checkLink(
  { link, violation }: Cause,
  records: readonly ClusterRecord[],
): string | undefined {
  if (link.kind !== 'fault') return undefined;
  const { fault, relation, node } = link;
  const hasEvents = (kinds: Events | undefined): boolean =>
    kinds === undefined || records.some((record) => hasEvent(record, kinds, node));
  if (!hasEvents(eventsByFault[fault.name] ?? []) || !hasEvents(eventsByRelation[relation]))
    return `it links the violation to ${node} as ${relation} by ${fault.name}`;
  if (relation !== 'failed-over') return undefined;
  const isTrue = records.some((record) => hasFailedOver(record, link, violation.atNs ?? Infinity));
  return isTrue ? undefined : 'it says that another node took over, but none did';
}

/**
 * Whether an election came between a fault and a violation. The record does not know when the run's clock
 * started, but only that it did so before the first fault, so several events may be the linked one.
 */
function hasFailedOver(
  record: ClusterRecord,
  { node, atNs }: FaultLink,
  violationNs: number,
): boolean {
  const faults = record.events.filter(({ kind }) => kind !== 'elected');
  const maxOriginMs = faults[0]?.atMs ?? 0;
  return faults.some((fault) => {
    const originMs = fault.atMs - atNs / 1e6;
    if (fault.node !== node || originMs < 0 || originMs > maxOriginMs) return false;
    return listElections(record).some(
      ({ atMs }) => atMs > fault.atMs && atMs < originMs + violationNs / 1e6,
    );
  });
}

/** Without a node, an event of any node counts. */
function hasEvent({ events }: ClusterRecord, kinds: readonly string[], node?: string): boolean {
  return events.some((each) => kinds.includes(each.kind) && (node ?? each.node) === each.node);
}

/** Each election begins a term. */
function listElections({ events }: ClusterRecord): NodeEvent[] {
  return events.filter(({ kind }) => kind === 'elected');
}
