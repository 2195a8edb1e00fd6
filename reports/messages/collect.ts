import type { Link } from '../../core/cluster/cluster.ts';
import { isObject } from '../../core/json.ts';
import { formatBriefly, formatFields } from '../../core/protocol/state-summary.ts';
import { clip } from '../../core/visible-text.ts';
import type { EvidenceRegion } from '../operations/evidence-regions.ts';
import type { MessageRecord, RecordedMessage, MessageWindow, NodeNote } from './message-record.ts';

/** Observes a simulation and keeps the messages near each evidence region. */
export interface MessageCollector {
  /** Records a sent message. Call the returned function when it is delivered. */
  sends(link: Link, timeNs: number, message: unknown): (arrivedNs: number) => void;
  /** Records a node's log entry. */
  logs(node: string, timeNs: number, text: string): void;
  finish(): MessageRecord;
}

/** Limits per region: as many as a diagram can show. */
const maxMessages = 800;
const maxNotes = 200;
/** Messages buffered before the nearest are selected. */
const maxBuffered = 20_000;
/** Extra time around a region, to show what came before and after. */
const marginNs = 5e6;

/**
 * Creates a collector of the simulated messages that are sent in the time ranges around violations.
 */
export function createMessageCollector(
  regions: readonly EvidenceRegion[],
  nodes: readonly string[],
): MessageCollector {
  const all = regions.map((region) => listener(region, nodes));
  return {
    sends(link, timeNs, message) {
      const wanting = all.filter((each) => each.wants(timeNs));
      if (wanting.length === 0) return () => undefined;
      const { kind, fields } = describeMessage(message);
      const text = clip(fields, 300);
      const seen = { ...link, sentNs: timeNs, arrivedNs: null as number | null, kind, text };
      for (const each of wanting) each.keep(seen);
      return (arrivedNs) => void (seen.arrivedNs ??= arrivedNs);
    },
    logs(node, timeNs, text) {
      for (const each of all)
        if (each.wants(timeNs)) each.note({ node, timeNs, text: clip(text, 300) });
    },
    finish: () => ({ schema: 1, windows: all.map((each) => each.finish()) }),
  };
}

function listener(region: EvidenceRegion, nodes: readonly string[]) {
  const fromNs = region.fromNs - marginNs;
  const toNs = region.focusToNs + marginNs;
  let messages: RecordedMessage[] = [];
  const notes: NodeNote[] = [];
  let total = 0;
  return {
    wants: (timeNs: number) => timeNs >= fromNs && timeNs <= toNs,
    keep(message: RecordedMessage): void {
      messages.push(message);
      total += 1;
      if (messages.length > maxBuffered) messages = nearest(messages, region);
    },
    note(note: NodeNote): void {
      if (notes.length < maxNotes) notes.push(note);
    },
    finish(): MessageWindow {
      const kept = nearest(messages, region);
      const omitted = total - kept.length;
      const firstNs = omitted === 0 ? fromNs : (kept[0]?.sentNs ?? fromNs);
      const window = { name: region.name, fromNs: Math.max(0, firstNs), toNs };
      return { ...window, nodes, messages: kept, notes, omitted };
    },
  };
}

/** Selects the messages sent nearest to the violation, in the order in which they were sent. */
function nearest(
  messages: readonly RecordedMessage[],
  { focusFromNs, focusToNs }: EvidenceRegion,
): RecordedMessage[] {
  const distance = ({ sentNs }: RecordedMessage): number =>
    Math.max(0, focusFromNs - sentNs, sentNs - focusToNs);
  return [...messages]
    .sort((a, b) => distance(a) - distance(b))
    .slice(0, maxMessages)
    .sort((a, b) => a.sentNs - b.sentNs);
}

/** Describes a message of any protocol. The kind is that of the innermost message. */
export function describeMessage(message: unknown): {
  readonly kind: string;
  readonly fields: string;
} {
  if (!isObject(message)) return { kind: 'message', fields: formatBriefly(message) };
  const { kind, message: inner, ...rest } = message;
  if (isObject(inner)) return describeMessage({ ...rest, ...inner });
  const bundled = rest.messages ?? rest.said;
  const [only, second] = Array.isArray(bundled) ? (bundled as unknown[]) : [];
  if (isObject(only) && second === undefined)
    return describeMessage({ ...rest, messages: undefined, said: undefined, ...only });
  return { kind: typeof kind === 'string' ? kind : 'message', fields: formatFields(rest) };
}
