// Merges all that is known about a failed run into one list, on the run's clock.
import { type FaultEvent, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import { describeFault } from '../../core/faults/fault-spans.ts';
import type { NodeStatus } from '../../core/cluster/node-status.ts';
import { describeServiceExit, getServiceExits } from '../../core/cluster/service.ts';
import type { Run } from '../../core/run/run.ts';
import type { TimelineEvent } from '../../core/run/timeline.ts';
import { findCounterexample } from '../../diagnosis/evidence/witness.ts';
import { readLogTime } from '../explanation/log-times.ts';
import { describeRole } from '../../diagnosis/roles.ts';
import type { Records } from '../../diagnosis/scene.ts';
import { count } from '../format.ts';
import { hasMessages, hasStatusSamples } from '../records.ts';
import { excerptText } from './excerpt.ts';
import { findFocus } from '../../diagnosis/focus.ts';
import type { MessageRecord } from './message-record.ts';
import { Nearest } from './nearest.ts';

/** The limit for the operations, for the log lines, and for the messages and file calls. */
export const maxEventsPerSource = 100_000;

/** `ofNodes` is what a recording or the saved records say about the nodes. */
export function buildTimeline(run: Run, ofNodes: readonly TimelineEvent[]): TimelineEvent[] {
  const { atNs, node = '-' } = findFocus(run);
  const operations = new Nearest<OpEvent>(maxEventsPerSource);
  const faults: TimelineEvent[] = [];
  let lastNs = 0;
  for (const event of run.history.events()) {
    lastNs = event.timeNs;
    if (isFaultEvent(event)) faults.push(...describeFaultEvent(event));
    else operations.add(event.timeNs > atNs, () => event);
  }
  const violationNs = findCounterexample(run)?.witness.atNs ?? null;
  const events: TimelineEvent[] = [
    ...faults,
    ...operations.list().map(describeOperation),
    ...noteOmitted(operations, 'events of operations'),
    ...ofNodes,
    ...getServiceExits(run.facts).map((exit): TimelineEvent => ({
      timeNs: exit.atNs,
      node: '-',
      kind: 'status',
      text: excerptText(describeServiceExit(exit)),
    })),
    ...listStatusChanges(run),
    {
      timeNs: violationNs ?? lastNs,
      node: violationNs === null ? '-' : node,
      kind: 'violation',
      text: excerptText(run.results.reason),
    },
  ];
  const getTime = ({ timeNs }: TimelineEvent): number => timeNs ?? Number.MAX_SAFE_INTEGER;
  return events.sort((one, other) => getTime(one) - getTime(other));
}

/** Marks both ends of an incomplete list of events. */
export function noteOmitted(
  source: Nearest<{ readonly timeNs: number }>,
  what: string,
  originNs = 0,
): TimelineEvent[] {
  const { omitted } = source;
  if (omitted === 0) return [];
  const mark = (at: number, side: string): TimelineEvent => ({
    timeNs: (source.list().at(at)?.timeNs ?? 0) - originNs,
    node: '-',
    kind: 'omitted',
    text: `${what} are complete ${side} here; ${count(omitted)} others are omitted`,
  });
  return [mark(0, 'from'), mark(-1, 'up to')];
}

function describeFaultEvent(event: FaultEvent): TimelineEvent[] {
  const { timeNs, phase, fault, faultId } = event;
  if (phase === 'active' || phase === 'end') return [];
  const verb = { begin: 'begins', heal: 'is healed', failed: 'could not be injected' }[phase];
  const text = excerptText(`${fault} ${verb}: ${describeFault(event)}`);
  return [{ timeNs, node: '-', kind: 'fault', id: `f${faultId}`, text }];
}

function describeOperation({
  timeNs,
  node = '-',
  phase,
  process,
  op,
  key,
  value,
  error,
  raw,
}: OpEvent): TimelineEvent {
  const hasValue = value !== null || phase === 'ok';
  const output = [
    op,
    ...(key === undefined ? [] : [`key=${key}`]),
    ...(hasValue ? [`value=${JSON.stringify(value)}`] : []),
    ...(error === undefined ? [] : [`error: ${error}`]),
  ].join(' ');
  const text = raw?.answeredBy === undefined ? '' : excerptText(`answered by ${raw.answeredBy}`);
  return { timeNs, node, kind: phase, id: `p${process}`, text, output: excerptText(output) };
}

function listStatusChanges(run: Run): TimelineEvent[] {
  const last = new Map<string, string>();
  return (hasStatusSamples(run) ? run.statusSamples : []).flatMap(({ timeNs, statuses }) =>
    Object.entries(statuses).flatMap(([node, status]): TimelineEvent | [] => {
      const text = status === null ? 'does not answer' : describeStatus(status);
      if (last.get(node) === text) return [];
      last.set(node, text);
      return { timeNs, node, kind: 'status', text: excerptText(text) };
    }),
  );
}

function describeStatus(status: NodeStatus): string {
  const { appliedIndex, stateHash } = status;
  return [
    describeRole(status),
    ...(appliedIndex === undefined ? [] : [`applied ${appliedIndex}`]),
    ...(stateHash === undefined ? [] : [`hash ${stateHash}`]),
  ].join(', ');
}

/** Lists what the saved logs and messages say about the nodes of a run that has no recording. */
export function listSavedEvents(run: Run, logs: NonNullable<Records['logs']>): TimelineEvent[] {
  const { atNs } = findFocus(run);
  const ofLogs = logs.flatMap(({ node, lines }) => {
    let timeNs: number | null = null;
    return [...lines].filter(Boolean).map((line): TimelineEvent => {
      // A line without a time continues the one before it, as in a stack trace.
      timeNs = readLogTime(line, run.facts, atNs) ?? timeNs;
      return { timeNs, node, kind: 'log', text: '', output: excerptText(line) };
    });
  });
  return [...ofLogs, ...(hasMessages(run) ? listMessageEvents(run.messages) : [])];
}

/** The windows may overlap. */
function listMessageEvents({ windows }: MessageRecord): TimelineEvent[] {
  const unique = <Item>(items: readonly Item[]): Item[] => [
    ...new Map(items.map((item) => [JSON.stringify(item), item])).values(),
  ];
  const messages = unique(windows.flatMap((window) => window.messages));
  const notes = unique(windows.flatMap((window) => window.notes));
  return [
    ...messages.flatMap(({ from, to, sentNs, arrivedNs, kind, text }, at): TimelineEvent[] => {
      const sent = {
        timeNs: sentNs,
        node: from,
        id: `m${at + 1}`,
        text: `to ${to}`,
        peer: to,
        output: excerptText(`${kind} ${text}`),
      };
      if (arrivedNs === null) return [{ ...sent, kind: 'lost' }];
      return [
        { ...sent, kind: 'send' },
        { ...sent, timeNs: arrivedNs, node: to, kind: 'receive', text: `from ${from}`, peer: from },
      ];
    }),
    ...notes.map(({ node, timeNs, text }): TimelineEvent => ({
      timeNs,
      node,
      kind: 'log',
      text: '',
      output: excerptText(text),
    })),
  ];
}
