// What a run has seen while it performed its steps.
import type { ApiAnswer, ApiDescription } from '../../core/api/description.ts';
import type {
  Reference,
  ScriptedFault,
  ScriptedRequest,
  Step,
  Survey,
} from '../../core/api/script.ts';
import { type Json, isObject } from '../../core/json.ts';
import type { Execution } from '../../runner/execution.ts';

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
  readonly answers: readonly [before: ApiAnswer, after: ApiAnswer];
  /** The time from the first until the field had the value of the second. */
  readonly elapsedMs: number;
  /** The nodes that gave them. */
  readonly nodes: readonly [before: string, after: string];
}

/** A request as it was sent. A read has all of its answers before the fault of its step. */
export interface Exchange {
  readonly text: string;
  /** The words of a command that sends it. */
  readonly command: readonly string[];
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
  /** The differences that outlasted the time to settle, but then went away by themselves. */
  readonly transient: readonly ObservedDifference[];
  /** The fields that differed across a fault, and then changed again by themselves, in the form of `ignore`. */
  readonly renewed: readonly string[];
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
  /** Present if the writer has answered only with errors of its own since the fault of the last step. */
  readonly outage?: string | undefined;
}

/** The operations from which a run has generated its steps. */
export interface Scope extends ApiDescription {
  /** The names of the writes of the groups on which the run has concentrated. */
  readonly focus: readonly string[];
}

/** An execution that has come as far as its steps. */
export interface ApiExecution extends Execution {
  readonly transcript: Transcript;
  /** Undefined if the plan listed its steps. */
  readonly scope: Scope | undefined;
}

export function hasTranscript(execution: Execution): execution is ApiExecution {
  return 'transcript' in execution;
}

/** Returns the transcript of an execution that has performed all of its steps, or else why it has not. */
export function getCompleteTranscript(execution: Execution): Transcript | string {
  if (!hasTranscript(execution)) return execution.cutShort ?? 'no request was sent';
  return execution.transcript.problem ?? execution.cutShort ?? execution.transcript;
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
  exchanges: ReadonlyMap<number, Pick<Exchange, 'answers'>>,
): string | number | undefined {
  let part: unknown = exchanges.get(id)?.answers[0];
  for (const key of path) {
    if (typeof part !== 'object' || part === null) return undefined;
    part = (part as Readonly<Record<string, unknown>>)[key];
  }
  return typeof part === 'string' || typeof part === 'number' ? part : undefined;
}

/** Whether a fault comes within a request, and not between two. */
export function isCrash({ kind, variant }: Pick<ScriptedFault, 'kind' | 'variant'>): boolean {
  return kind === 'ambush' && (variant === 'kill' || variant === 'power');
}
