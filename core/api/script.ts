// The steps that a plan may list in place of operations: requests to a system's `api`, and the faults between
// and within them. They can be repeated on new processes, and shrunk.
import type { FaultAim, FaultTrigger } from '../faults/planned-fault.ts';
import type { ApiRequest } from './description.ts';

/** A request whose arguments may contain references. Its ID is unique in its run. */
export interface ScriptedRequest extends ApiRequest {
  readonly id: number;
}

/** Stands for a part of the answer to an earlier write or lookup: its ID, and the path within its answer. */
export type Reference = Readonly<
  Record<'$from', readonly [id: number, ...path: (string | number)[]]>
>;

export type ScriptedFault = FaultAim & FaultTrigger;

export type Step = WriteStep | LookupStep | PauseStep | SurveyStep | CompareStep | CrashStep;

export interface WriteStep extends ScriptedRequest {
  readonly kind: 'write';
}

/** A read whose answer has identifiers for later requests. It is not compared. */
export interface LookupStep extends ScriptedRequest {
  readonly kind: 'lookup';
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
