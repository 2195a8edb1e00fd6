// A run of the workload `api` is a sequence of steps, which can be repeated on new processes and shrunk.
import type { FaultAim, FaultTrigger } from '../core/faults/planned-fault.ts';
import { type Json, isObject } from '../core/json.ts';
import type { ApiAnswer, ApiRequest } from '../core/api/description.ts';

/** A request whose arguments may contain references. Its ID is unique in its run. */
export interface ScriptedRequest extends ApiRequest {
  readonly id: number;
}

/** Stands for a part of the answer to an earlier write: its ID, and the path within its answer. */
export type Reference = Readonly<
  Record<'$from', readonly [id: number, ...path: (string | number)[]]>
>;

export type ScriptedFault = FaultAim & FaultTrigger;

export type Step = WriteStep | PauseStep | SurveyStep | CompareStep | CrashStep;

export interface WriteStep extends ScriptedRequest {
  readonly kind: 'write';
}

export interface PauseStep {
  readonly kind: 'pause';
  readonly id: number;
  readonly durationMs: number;
}

/** Compares an empty system across a restart and across its nodes, to learn what describes a process. */
export interface SurveyStep {
  readonly kind: 'survey';
  readonly id: number;
  readonly reads: readonly ScriptedRequest[];
  readonly fault?: ScriptedFault | undefined;
}

/** Sends its reads, and repeats them after its fault or each of its pauses, and then on every other node. */
export interface CompareStep {
  readonly kind: 'compare';
  readonly id: number;
  readonly reads: readonly ScriptedRequest[];
  readonly fault?: ScriptedFault | undefined;
  /** If present, it compares nothing else. */
  readonly pausesMs?: readonly number[] | undefined;
}

/** Crashes the node that serves a write, and then sends its reads. */
export interface CrashStep {
  readonly kind: 'crash';
  readonly id: number;
  readonly write: ScriptedRequest;
  /** The storage call of the write that the crash prevents, counted from 1. */
  readonly at: number | 'before' | 'after';
  readonly fault: ScriptedFault;
  readonly reads: readonly ScriptedRequest[];
}

/** What differs without any data: whole operations, and fields that several operations share. */
export interface ProcessState {
  readonly operations: readonly string[];
  readonly fields: readonly string[];
}

export type Survey = Readonly<Record<'restart' | 'replica', ProcessState>>;

export interface ApiScript {
  readonly steps: readonly Step[];
  /** The result of an earlier survey. Default: nothing differs. */
  readonly survey?: Survey | undefined;
  /** Reads that show whether a node serves. Default: those of the survey. */
  readonly probes?: readonly ScriptedRequest[] | undefined;
  /** How long a difference must last. Default: as in any run. */
  readonly settleMs?: number | undefined;
}

/** A round of writes and reads stands for this much of `--time`. */
export const roundMs = 8000;

/** The name of the field that is the status of an answer. */
export const statusField = '(status)';

export interface Difference {
  /** The names that lead to it, joined by dots and without positions in lists. Empty for the whole body. */
  readonly field: string;
  readonly before: Json | undefined;
  readonly after: Json | undefined;
}

/** A difference that a step has seen in the answers to one of its reads. */
export interface ObservedDifference extends Difference {
  readonly stepId: number;
  readonly read: ScriptedRequest;
  /** What lay between the two answers. `pause` has the position of that pause. */
  readonly across: 'fault' | 'replica' | { readonly pause: number };
  /** The nodes that gave them. */
  readonly nodes: readonly [before: string, after: string];
}

/** A request as it was sent. A read has all of its answers before the fault of its step. */
export interface Exchange {
  readonly text: string;
  readonly answers: readonly ApiAnswer[];
}

/** Everything that a run of the workload has seen. */
export interface Transcript {
  readonly steps: readonly Step[];
  /** By the ID of a request. One that refers to a missing answer was not sent. */
  readonly exchanges: ReadonlyMap<number, Exchange>;
  /** By the ID of a step. */
  readonly durationsMs: ReadonlyMap<number, number>;
  /** By the ID of a step, the summary of its fault, if that was injected. */
  readonly faults: ReadonlyMap<number, string>;
  readonly differences: readonly ObservedDifference[];
  readonly survey: Survey;
  readonly probes: readonly ScriptedRequest[];
  /** The reads whose whole answer has changed between two requests. */
  readonly unstable: ReadonlySet<string>;
  /** The IDs of the reads that were compared across a fault or on a replica. */
  readonly compared: ReadonlySet<number>;
  /** For each comparison that was due, the number of accepted reads that it has covered. */
  readonly comparisons: ReadonlyMap<'fault' | 'replica', number>;
  /** Why the steps ended early, if they did. */
  readonly problem?: string | undefined;
}

export function isReference(value: unknown): value is Reference {
  return isObject(value) && Array.isArray(value.$from);
}

export function listReferences(args: Json | undefined): Reference[] {
  if (isReference(args)) return [args];
  if (typeof args !== 'object' || args === null) return [];
  return (Object.values(args) as readonly Json[]).flatMap(listReferences);
}

/** Returns the part of an answer that a reference names, if that is a single value. */
export function followReference(
  { $from: [id, ...path] }: Reference,
  exchanges: Transcript['exchanges'],
): string | number | undefined {
  let part: unknown = exchanges.get(id)?.answers[0];
  for (const key of path) {
    if (typeof part !== 'object' || part === null) return undefined;
    part = (part as Readonly<Record<string, unknown>>)[key];
  }
  return typeof part === 'string' || typeof part === 'number' ? part : undefined;
}

/** Lists the writes of the steps, including one that a crash interrupts. */
export function listWrites(steps: readonly Step[]): ScriptedRequest[] {
  return steps.flatMap((step) => {
    if (step.kind === 'crash') return step.write;
    return step.kind === 'write' ? step : [];
  });
}

export function getFault(step: Step): ScriptedFault | undefined {
  return 'fault' in step ? step.fault : undefined;
}

/** Whether a fault comes within a request, and not between two. */
export function isCrash({ kind, variant }: Pick<ScriptedFault, 'kind' | 'variant'>): boolean {
  return kind === 'ambush' && (variant === 'kill' || variant === 'power');
}
