import { pushAll } from '../../core/collections/arrays.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { Operation } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { outcomeOf } from '../violations.ts';
import { valueKey, formatValue } from '../models/value.ts';
import type { Edge, NodeId } from './cycle.ts';

/**
 * The session guarantees of Terry et al., "Session Guarantees for Weakly Consistent Replicated Data",
 * 1994, section 3. The first two are about what a process itself sees, the others about what all see.
 */
export const guarantees = [
  'monotonic-reads',
  'read-your-writes',
  'monotonic-writes',
  'writes-follow-reads',
] as const;

export type Guarantee = (typeof guarantees)[number];

interface Seen {
  readonly name: NodeId;
  readonly words: string;
  readonly event: OpEvent;
}

/**
 * All values that one process wrote, or all that it read. Gathering point n comes after the first n of them,
 * so that one edge from it says "after all of these".
 */
interface Gathering {
  readonly kind: 'written' | 'read';
  readonly values: Seen[];
  readonly places: Map<NodeId, number>;
}

/** One process's activity on a register so far. */
interface Session {
  readonly process: number;
  lastRead: Seen | null;
  lastWrite: Seen | null;
  readonly written: Gathering;
  readonly read: Gathering;
}

/** An operation that succeeded, or a write that may have. */
interface Step {
  readonly session: Session;
  readonly seen: Seen;
}

/**
 * Builds the order that the requested guarantees impose on one register's values. Each value is
 * written once and stands for its write. The number of edges is linear in the operations, unless
 * processes reread values that they had overwritten.
 */
export function buildEdges(
  operations: readonly Operation[],
  init: Json,
  wanted: readonly Guarantee[],
): readonly Edge[] {
  const edges: Edge[] = [];
  const sessions = new Map<number, Session>();
  const wants = (guarantee: Guarantee): boolean => wanted.includes(guarantee);
  for (const operation of operations) {
    const step = stepOf(operation, sessions);
    if (step === null) continue;
    const { session, seen } = step;
    if (operation.invoke.op === 'write') {
      edges.push({ kind: 'initial', from: valueKey(init), to: seen.name, process: null });
      // Monotonic writes order a process's writes for all, and read your writes for itself.
      if (wants('monotonic-writes')) pushAll(edges, afterLast(session.lastWrite, step, null));
      else if (wants('read-your-writes'))
        pushAll(edges, afterLast(session.lastWrite, step, session.process));
      if (wants('writes-follow-reads')) pushAll(edges, afterAll(session.read, step, null));
      // An indeterminate write may take effect at any later time, so nothing must come after it.
      if (outcomeOf(operation) !== 'ok') continue;
      session.lastWrite = seen;
      if (wants('read-your-writes')) pushAll(edges, gather(session.written, step, session.process));
    } else {
      if (wants('monotonic-reads'))
        pushAll(edges, afterLast(session.lastRead, step, session.process));
      if (wants('read-your-writes'))
        pushAll(edges, afterAll(session.written, step, session.process));
      session.lastRead = seen;
      if (wants('writes-follow-reads')) pushAll(edges, gather(session.read, step, null));
    }
  }
  return edges;
}

function stepOf(operation: Operation, sessions: Map<number, Session>): Step | null {
  const { invoke, complete } = operation;
  const outcome = outcomeOf(operation);
  const isWrite = invoke.op === 'write';
  if (outcome === 'fail' || (!isWrite && outcome !== 'ok')) return null;
  const { process } = invoke;
  const session = sessions.get(process) ?? newSession(process);
  sessions.set(process, session);
  const value = isWrite ? invoke.value : (complete?.value ?? null);
  const words = `${isWrite ? 'wrote' : 'read'} ${formatValue(value)}`;
  return { session, seen: { name: valueKey(value), words, event: complete ?? invoke } };
}

function newSession(process: number): Session {
  return {
    process,
    lastRead: null,
    lastWrite: null,
    written: { kind: 'written', values: [], places: new Map() },
    read: { kind: 'read', values: [], places: new Map() },
  };
}

/** The process that must see this order; null for all processes. */
type Observer = number | null;

function afterLast(last: Seen | null, step: Step, process: Observer): Edge[] {
  return last === null || last.name === step.seen.name ? [] : [createEdge(last, step, process)];
}

function createEdge(before: Seen, { seen }: Step, process: Observer): Edge {
  const { words, event } = seen;
  return {
    kind: 'after',
    from: before.name,
    to: seen.name,
    process,
    words,
    event,
    before,
  };
}

/** Orders the step after all gathered values except the one that it accesses. */
function afterAll(gathering: Gathering, step: Step, process: Observer): Edge[] {
  const { values, places } = gathering;
  const { seen, session } = step;
  const { words, event } = seen;
  const count = places.get(seen.name) ?? values.length;
  const later = values.slice(count + 1).map((value) => createEdge(value, step, process));
  if (count === 0) return later;
  const from = pointOf(gathering, session, count);
  return [{ kind: 'afterAll', from, to: seen.name, process, words, event }, ...later];
}

function gather(gathering: Gathering, { seen, session }: Step, process: Observer): Edge[] {
  const { values, places } = gathering;
  if (places.has(seen.name)) return [];
  places.set(seen.name, values.length);
  const count = values.push(seen);
  const to = pointOf(gathering, session, count);
  const from = pointOf(gathering, session, count - 1);
  return [
    { kind: 'gathered', from: seen.name, to, process, before: seen },
    { kind: 'gathering', from, to, process },
  ];
}

/** No value has this name, because `~` begins no JSON. */
function pointOf({ kind }: Gathering, { process }: Session, count: number): NodeId {
  return `~${kind}/${process}/${count}`;
}
