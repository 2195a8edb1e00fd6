import type { Reproduction } from '../../core/verdict/evidence.ts';
import type { RawExchange } from '../../core/history/event.ts';
import type { StateSummary } from '../../core/protocol/state-summary.ts';
import type { TimedEvent } from '../../core/run/timeline.ts';

/** The contents of `explanation.json`: the events that led to the witness of an invalid verdict. */
export interface Explanation {
  readonly schema: 1;
  /** One sentence without a full stop. */
  readonly headline: string;
  /** The summary of the witness. */
  readonly summary: string;
  /** The time of the violation on the run's clock. */
  readonly atNs: number;
  /** What comes before the steps. Absent without an experiment and without a stack. */
  readonly lead?: Lead;
  /** Takes the place of the steps, if the workload has shrunk the violation itself. The lead has it too. */
  readonly reproduction?: Reproduction;
  /** At most `maxSteps`, in chronological order. */
  readonly steps: readonly ExplainedStep[];
  /** Sentences about the run as a whole, such as the guarantee that was checked. */
  readonly notes: readonly string[];
  /** Those of the notes that name a cause or give advice, the most important first. Absent if it was not recorded. */
  readonly mainNotes?: readonly string[];
  /** Who led during the steps. `toNs` is null if the node led until the end. */
  readonly leaders: readonly Leadership[];
  /** The steps and the notes as sentences. */
  readonly story: readonly string[];
  /** The settings that differ from the system's defaults, as `name=value`. */
  readonly settings: readonly string[];
  /** Linked damage to a file that only the rules of POSIX allow, as a clause. Absent if there is none. */
  readonly posixDamage?: string;
  /** The state of the nodes that the steps name, at the violation. */
  readonly nodes: readonly { readonly node: string; readonly held: StateSummary }[];
  /** The stories of the run's other bugs. Absent if it has none. */
  readonly otherBugs?: readonly OtherBugStory[];
}

export interface OtherBugStory extends Explanation {
  /** The place of the bug among those of the run, as in `RUN#2`. */
  readonly bugNumber: number;
}

export interface Lead {
  /** What repetitions of the seed with fewer faults have shown. The first has the result. */
  readonly paragraphs: readonly string[];
  readonly stacks: readonly LeadStack[];
}

export const noLead: Lead = { paragraphs: [], stacks: [] };

export interface LeadStack {
  /** A sentence without a full stop. */
  readonly title: string;
  /** One call in each line, the innermost first. */
  readonly stack: readonly string[];
}

export interface Leadership {
  readonly node: string;
  readonly role: string;
  readonly fromNs: number;
  readonly toNs: number | null;
}

export const maxSteps = 12;

export interface ExplainedStep {
  /** The source of the step: the history, the fault log, status samples, logs or a simulation's trace. */
  readonly kind: 'operation' | 'fault' | 'role' | 'observation' | 'log' | 'trace';
  /** Negative before the clients started. In a history without times, the index of the event. */
  readonly timeNs: number;
  /** The end of an operation or fault; null if it has none. Absent if the step is an instant. */
  readonly endNs?: number | null;
  /** The time as it is shown. Empty if it is unknown, as for log lines. */
  readonly when: string;
  /** A node, `client 3`, `fault` or `cluster`. */
  readonly who: string;
  /** The nodes that took the step, served the operation or were the fault's targets. */
  readonly nodes: readonly string[];
  /** Two short lines for a diagram. */
  readonly label: string;
  readonly caption?: string;
  readonly text: string;
  /** Further facts about the step, one per line. */
  readonly details?: readonly string[];
  /** The indexes of the history's events that the step states. */
  readonly events?: readonly number[];
  readonly raw?: RawExchange;
  /** Lines of a node's log, or of a stack trace. */
  readonly log?: readonly string[];
  /** 0 for the step that matters most. */
  readonly rank: number;
  /** Whether this step exposed the violation. */
  readonly isBlamed?: true;
  /** Whether it is the last fault that the failure needs. */
  readonly isNeeded?: true;
}

/** A step that may be chosen. */
export interface Candidate extends Omit<ExplainedStep, 'rank' | 'when' | 'who'> {
  /** Infinity if it is unknown. */
  readonly timeNs: number;
  /** Default: the first of `nodes`, or else `cluster`. */
  readonly who?: string;
  /** One of `weights`, lowered by `decay`. */
  readonly weight: number;
  /** The index of its event in the recording, which orders the steps of one instant. */
  readonly position?: number;
}

/** How much each kind of step says about the cause. All sources use this one scale. */
export const weights = {
  /** It exposed the violation. */
  culprit: 1000,
  /** The headline names it. */
  named: 500,
  /** The last restart and the last change of leader of the nodes involved, where most bugs of protocols begin. */
  lastChange: 400,
  /** The wrong result is known to depend on it. */
  cause: 90,
  /** It changed the value, the leader or an involved node while the damage occurred. */
  suspect: 70,
  /** It shows the extent of the damage, or the state before it. */
  context: 50,
  /** It is shown only if there is room. */
  background: 30,
} as const;

/** Lowers the weight of each further step of one kind, so that no kind displaces the others. */
export function decay(candidates: readonly Candidate[], by = 8): Candidate[] {
  return candidates
    .toSorted((one, other) => other.weight - one.weight || other.timeNs - one.timeNs)
    .map((each, rank) => ({ ...each, weight: each.weight - by * rank }));
}

/** Rounds like the time of a step, so that the two compare correctly. A fourth decimal of 0 is omitted. */
export function formatSeconds(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(4).replace(/0$/u, '')} s`;
}

const maxNamedNodes = 6;

/** Formats a list of nodes, the first few by name. */
export function formatNodes(nodes: readonly string[]): string {
  const hidden = nodes.length - maxNamedNodes;
  return `${nodes.slice(0, maxNamedNodes).join(', ')}${hidden > 0 ? ` and ${hidden} more` : ''}`;
}

/** Describes the end of a process. The timeline notes the moment of an ambush as `(it …)`, which reads like a cause. */
export function describeEnd({ text }: TimedEvent): string {
  return text.replace(' (it ', ' (right after it ');
}
