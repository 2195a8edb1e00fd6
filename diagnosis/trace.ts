import { isLogEntry } from '../core/protocol/state-labels.ts';
import type { StateSummary } from '../core/protocol/state-summary.ts';

/** The steps of a simulation's nodes up to a violation. Times are on the run's clock. */
export interface RunTrace {
  /** In order. Of the older ones, only those that changed a role or touched the focus. */
  readonly turns: readonly Turn[];
  readonly endNs: number;
}

/** One step of a node: what it received, how its state changed and what it sent. */
export interface Turn {
  /** Counts from 0 in the whole simulation. */
  readonly id: number;
  readonly timeNs: number;
  readonly node: string;
  readonly received: readonly Message[];
  readonly sent: readonly Message[];
  readonly changes: readonly Change[];
  /** The state after the step. */
  readonly state: StateSummary;
  readonly log: readonly string[];
  /** What the user's own code logged. */
  readonly output: readonly string[];
  /** Whether the node's disk finished a sync since its previous step. */
  readonly hasSynced: boolean;
  /** The last command that a client sent it since its previous step. */
  readonly request?: string | undefined;
  /** Why the process ended with this step. */
  readonly exit: string | undefined;
  /** Whether the step is the first after a restart. Its changes are relative to the exit. */
  readonly isRestart: boolean;
}

export interface Change {
  readonly name: string;
  readonly from: string | undefined;
  readonly to: string | undefined;
}

export interface Message {
  readonly from: string;
  readonly to: string;
  /** The id of the turn that sent it, once that has ended. */
  sender: number;
  readonly sentNs: number;
  readonly kind: string;
  readonly fields: string;
  /** Whether the sender had writes that were not synced. */
  readonly isUnsynced: boolean;
  /** The followed values that it contains, by their position. */
  readonly carries: readonly number[];
  /** How often it was delivered; in a turn's `received`, up to that turn. */
  deliveries: number;
}

/** What a violation is about, in the terms of messages and state summaries. */
export interface Focus {
  /** Keys, and log positions as `#7`. */
  readonly keys: readonly string[];
  /** Whether a string names a followed value with its key, or something that an invariant named. */
  readonly hasValue: (text: string) => boolean;
  readonly hasKey: (text: string) => boolean;
}

/** Returns the differences between two states. Log entries that leave the summarized tail are no change. */
export function listChanges(before: StateSummary, after: StateSummary): Change[] {
  return [...new Set([...Object.keys(after), ...Object.keys(before)])]
    .map((name) => ({ name, from: before[name], to: after[name] }))
    .filter(({ name, from, to }) => from !== to && (to !== undefined || !isLogEntry(name)));
}

/** Formats a change: `vote: n1 → n2`, or `#7 = set(1, 5)` if the field is new. */
export function formatChange({ name, from, to }: Change): string {
  if (name === 'role') return `now ${to ?? ''}`;
  return from === undefined ? `${name} = ${to ?? ''}` : `${name}: ${from} → ${to ?? '(removed)'}`;
}

/** Whether a change is about a followed value (2), about its key (1), or about neither (0). */
export function rateChange({ name, from = '', to = '' }: Change, focus: Focus): number {
  const [before, after] = [from, to].map((text) => focus.hasValue(`${name} ${text}`));
  if (before !== after || focus.hasValue(name)) return 2;
  return focus.hasKey(`${name} ${to || from}`) ? 1 : 0;
}
