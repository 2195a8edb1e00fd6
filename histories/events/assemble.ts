import type { FaultEvent, OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { LooseEvent } from './loose-event.ts';
import type { OpNames } from '../mapping/op-names.ts';

/** A fault event that has no index yet. */
export interface LooseFault {
  readonly phase: FaultEvent['phase'];
  readonly fault: string;
  readonly faultId: number;
  readonly value: Json;
  readonly timeNs?: number | undefined;
}

/** Converts decoded events, in order, to history events. */
export interface Assembler {
  /** A completion takes a missing operation name or key from its invocation. */
  event(loose: LooseEvent, invocation: LooseEvent): OpEvent;
  /** Creates an `info` completion for an operation that has none in the file. */
  unanswered(invocation: LooseEvent, timeNs: number | undefined): OpEvent;
  fault(loose: LooseFault): FaultEvent;
}

/**
 * Creates a builder of history events that numbers them and makes their times monotonic and
 * relative to the first one; in a history without times, `timeNs` equals `index`. Equal keys share
 * one string.
 */
export function createAssembler(names: OpNames): Assembler {
  const strings = new Map<string, string>();
  let index = 0;
  let startNs: number | null = null;
  let lastNs = 0;

  const intern = (text: string): string => {
    const known = strings.get(text);
    if (known !== undefined) return known;
    if (strings.size < maxSharedStrings) strings.set(text, text);
    return text;
  };
  const at = (timeNs: number | undefined): number => {
    if (timeNs === undefined) lastNs = Math.max(lastNs, startNs === null ? index : 0);
    else lastNs = Math.max(lastNs, Math.round(timeNs - (startNs ??= timeNs)));
    return lastNs;
  };
  const create = (call: Call, phase: OpEvent['phase'], timeNs: number): Mutable<OpEvent> => {
    // The first events are kept as a sample. V8 would conclude that all objects of a literal with
    // fields live long, and allocate millions of short-lived events in the old generation.
    const event = {} as Mutable<OpEvent>;
    event.index = index++;
    event.timeNs = timeNs;
    event.process = call.process;
    event.phase = phase;
    event.op = names.of(call.op ?? 'txn');
    event.value = call.value;
    if (call.key !== undefined)
      event.key = typeof call.key === 'string' ? intern(call.key) : call.key;
    return event;
  };

  return {
    event(loose, invocation) {
      const { process, phase, value, timeNs, dueNs, reason, error, node } = loose;
      const call = {
        process,
        op: loose.op ?? invocation.op,
        key: loose.key ?? invocation.key,
        value,
      };
      const event = create(call, phase, at(timeNs));
      if (dueNs !== undefined) event.dueNs = Math.round(dueNs - (startNs ?? 0));
      if (reason !== undefined) event.reason = reason;
      if (error !== undefined) event.error = intern(error);
      if (node !== undefined) event.node = intern(node);
      if (loose.isFinal === true || invocation.isFinal === true) event.final = true;
      return event;
    },
    unanswered(invocation, timeNs) {
      return { ...create(invocation, 'info', at(timeNs)), error: 'the file has no completion' };
    },
    fault({ phase, fault, faultId, value, timeNs }) {
      const when = at(timeNs);
      const where = { index: index++, timeNs: when, process: 'nemesis' } as const;
      return { ...where, phase, fault: intern(fault), faultId, value };
    },
  };
}

type Call = Pick<LooseEvent, 'process' | 'op' | 'key' | 'value'>;

type Mutable<T> = { -readonly [Name in keyof T]: T[Name] };

/** Limits the memory for shared strings in histories with very many keys. */
const maxSharedStrings = 100_000;
