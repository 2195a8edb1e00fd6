import type { Key, OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { Reason } from '../../core/history/reason.ts';
import type { SourceLocation } from '../bad-input.ts';

/** A client event as decoded from a file, before it is paired and numbered. */
export interface LooseEvent {
  readonly process: number;
  /** Whether the process has a name instead of a number. Such a process may not be a client. */
  readonly isNamed: boolean;
  readonly phase: OpEvent['phase'];
  /** Undefined if a completion omits it. */
  readonly op: string | undefined;
  readonly key: Key | undefined;
  readonly value: Json;
  /** Nanoseconds since an arbitrary origin. */
  readonly timeNs: number | undefined;
  readonly dueNs: number | undefined;
  readonly reason: Reason | undefined;
  readonly error: string | undefined;
  readonly node: string | undefined;
  /** Whether the record is marked as a final read. */
  readonly isFinal?: boolean;
  /** The index in the file, if there is one. */
  readonly index: number | undefined;
  readonly where: SourceLocation;
}

/** The parts of an event that show how a record was understood. */
export type EventSummary = Pick<LooseEvent, 'process' | 'phase' | 'op' | 'value' | 'timeNs'> &
  Partial<Pick<LooseEvent, 'key' | 'error'>>;

/** A nemesis record, which may start or end a fault. */
export interface NemesisLine {
  readonly process: 'nemesis';
  readonly f: string;
  readonly value: Json;
  readonly timeNs: number | undefined;
  readonly index: number | undefined;
  readonly where: SourceLocation;
  /** Only dtest's export writes these three fields. They describe the fault exactly. */
  readonly fault: Json | undefined;
  readonly faultPhase: Json | undefined;
  readonly faultId: Json | undefined;
}

export type LooseItem = LooseEvent | NemesisLine;

/**
 * Returns whether a parsed record belongs to the nemesis (the fault injector) rather than to a
 * client.
 */
export function isNemesisLine(item: LooseItem): item is NemesisLine {
  return item.process === 'nemesis';
}
