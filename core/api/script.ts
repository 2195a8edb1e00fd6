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

/** Stands for a name that ends differently in each execution of a race, which thus has objects of its own. */
export type FreshName = Readonly<Record<'$fresh', string>>;

/** Its arguments may also contain fresh names. */
export type RaceRequest = WriteStep | LookupStep;

/** Two requests, A and B, whose outcome at once must be that of one of their serial orders. */
export interface Race {
  /** The requests that create their objects. */
  readonly prefix: readonly RaceRequest[];
  readonly pair: readonly [RaceRequest, RaceRequest];
  /** They follow the pair, and show its effects. */
  readonly reads: readonly RaceRequest[];
  /** The name of the harm that it has done, and how that came about. Other schedules are tried too. */
  readonly rule?: string | undefined;
  readonly schedule?: RaceSchedule | undefined;
  /** Whether a single harmful outcome is enough, without any control. */
  readonly isBrief?: boolean;
}

/** How the two requests of a race overlap. */
export interface RaceSchedule {
  /** The position in the pair of the request that is sent first. */
  readonly first: 0 | 1;
  /** In the simulator, the lock or the call at which it is held while the other one runs, counted from 1. */
  readonly holdAt?: number;
  /** Otherwise, how much later the other one is sent. Default: 0. */
  readonly delayMs?: number;
}

/** What differs without any data: whole operations, and fields that several operations share. */
export interface ProcessState {
  readonly operations: readonly string[];
  readonly fields: readonly string[];
}

export type Survey = Readonly<Record<'restart' | 'replica', ProcessState>>;

export interface ApiScript {
  readonly steps: readonly Step[];
  /** It follows the steps. */
  readonly race?: Race | undefined;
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
