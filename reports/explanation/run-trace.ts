import { type HistoryEvent, isFaultEvent } from '../../core/event.ts';
import { collectFaultSpans, readFaultField } from '../../core/fault-spans.ts';
import type { Json } from '../../core/json.ts';
import type { StateSummary } from '../../core/state-summary.ts';
import type { StatusSample } from '../../core/nemesis.ts';
import type { NodeStatus } from '../../core/node-status.ts';
import type { RoleInfo } from '../../core/protocol.ts';
import { shorten } from '../markup/visible.ts';
import type { FollowedWrite } from './provenance.ts';

/** The known events up to a violation, in order. */
export interface RunTrace {
  readonly entries: readonly Entry[];
  /** The final state of each node. */
  readonly held: ReadonlyMap<string, StateSummary>;
  /** The time from which all messages are recorded. Infinity if nodes were only polled. */
  readonly completeFromNs: number;
  /** What happened to the followed writes. Absent if the nodes' states are unknown. */
  readonly writeChanges?: readonly WriteChange[];
}

/** A step in which a node prepared, applied or gave up a followed write. */
export interface WriteChange {
  readonly timeNs: number;
  readonly node: string;
  readonly write: FollowedWrite;
  readonly change: 'prepared' | 'applied' | 'aborted' | 'overwritten' | 'removed';
  /** The value that overwrote it. */
  readonly by?: Json;
}

export type Entry = { readonly timeNs: number } & (
  | { readonly kind: 'event'; readonly event: HistoryEvent }
  | NodeStep
  | { readonly kind: 'sent'; readonly node: string; readonly message: Message }
  /** `ended` means that the node's process exited, and `text` gives the reason. */
  | { readonly kind: 'note' | 'disk' | 'ended'; readonly node: string; readonly text: string }
);

/** A step in which a node received messages or changed its state. */
export interface NodeStep {
  readonly kind: 'turn';
  readonly node: string;
  readonly got: readonly Message[];
  readonly changes: readonly string[];
  /** The role after the step, such as `leader in term 4`. */
  readonly role: string;
  readonly isNewRole: boolean;
  /** If true, the changes are relative to the end of the previous incarnation. */
  readonly isRestart: boolean;
}

export interface Message {
  readonly from: string;
  readonly to: string;
  readonly sentNs: number;
  readonly kind: string;
  readonly fields: string;
  /** Whether the sender had writes that were not synced. */
  readonly isUnsynced: boolean;
  /** The writes in the evidence whose key and value this message contains, by invocation index. */
  readonly carries: readonly number[];
  /** Number of times the message was delivered. */
  arrivals: number;
}

export function describeRole({
  role,
  term,
  leader,
  shards,
}: RoleInfo & Pick<NodeStatus, 'shards'>): string {
  if (shards !== undefined && (role === 'leader' || role === 'follower')) {
    const led = Object.keys(shards).filter((name) => shards[name]?.role === 'leader');
    return led.length === 0 ? role : `leader of shard ${shorten(led.join(', '), 40)}`;
  }
  if (role === 'equal') return 'serving';
  if (role === 'other' && term === 0) return 'not serving';
  const ofTerm = term === 0 ? '' : ` in term ${term}`;
  if (role === 'follower') return `follower of ${leader ?? 'no known leader'}${ofTerm}`;
  return `${role === 'other' ? 'bystander' : role}${ofTerm}`;
}

/**
 * Describes the differences between two states. Log entries that scroll out of the summarized tail
 * are ignored; a truncation shows as a lower last index.
 */
export function describeChanges(
  before: StateSummary,
  after: StateSummary,
  isRestart: boolean,
): string[] {
  const changed = Object.entries(after).flatMap(([name, now]) => {
    const was = before[name];
    if (was === now || (name === 'last index' && Number(now) > Number(was))) return [];
    if (name === 'role' && !isRestart) return [`now ${now}`];
    return [was === undefined ? `${name} = ${now}` : `${name}: ${was} → ${now}`];
  });
  const gone = Object.keys(before).filter(
    (name) => !(name in after) && !name.startsWith('#') && name !== 'votes counted',
  );
  return [...changed, ...gone.map((name) => `${name}: ${before[name] ?? ''} → none`)];
}

/** Builds a trace for a run that cannot be replayed, from its history and status samples. */
export function buildObservedTrace(
  events: readonly HistoryEvent[],
  statusSamples: readonly StatusSample[],
  atNs: number,
): RunTrace {
  const entries = events.map((event): Entry => ({ kind: 'event', timeNs: event.timeNs, event }));
  const held = new Map<string, StateSummary>();
  for (const { timeNs, statuses } of statusSamples.filter((each) => each.timeNs <= atNs)) {
    for (const [node, status] of Object.entries(statuses)) {
      const role = status === null ? 'silent' : describeRole(status);
      if (held.get(node)?.role === role) continue;
      held.set(node, { role });
      const turn = { got: [], changes: [`seen as ${role}`], isNewRole: true, isRestart: false };
      entries.push({ kind: 'turn', timeNs, node, role, ...turn });
    }
  }
  for (const node of listKilledNodes(events, atNs)) held.set(node, { role: 'killed' });
  const until = entries.filter(({ timeNs }) => timeNs <= atNs);
  return { entries: until.sort((a, b) => a.timeNs - b.timeNs), held, completeFromNs: Infinity };
}

/** The last status that a node reported may be older than its death. */
function listKilledNodes(events: readonly HistoryEvent[], atNs: number): string[] {
  return collectFaultSpans(events.filter(isFaultEvent))
    .filter(({ begin, active }) => begin.fault === 'kill' && (active?.timeNs ?? Infinity) < atNs)
    .filter(({ heal }) => (heal?.timeNs ?? Infinity) > atNs)
    .flatMap(({ begin }) => readFaultField(begin, 'targets'))
    .filter((node) => typeof node === 'string');
}
