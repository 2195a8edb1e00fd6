import type { AnomalyName } from './anomaly.ts';
import type { Key, OpName, RawExchange } from '../history/event.ts';
import type { Json, JsonObject } from '../json.ts';
import type { InvariantViolation } from '../protocol/invariant.ts';

/** What a verdict rests on. Signatures, causes and reports are derived from this, and not from its summary. */
export type Evidence = CommonEvidence &
  (
    | {
        readonly kind: 'counterexamples';
        readonly model: string;
        /** The summary quotes the first. */
        readonly failures: readonly LinearizabilityFailure[];
      }
    | {
        /** The anomalies of transactions, including those that the isolation level allows. */
        readonly kind: 'cycles';
        readonly cycles: readonly TransactionCycle[];
        /** The worst of `groups` that the level forbids. Absent if it allows all. */
        readonly worstKind?: string | undefined;
      }
    | {
        readonly kind: 'examples';
        /** The name of the most severe of `groups`. */
        readonly worstKind: string;
        /** The dependencies of the examples that are cycles. */
        readonly cycles?: readonly TransactionCycle[];
      }
    | { readonly kind: 'invariants'; readonly violations: readonly InvariantViolation[] }
    | {
        readonly kind: 'crashes';
        /** The earliest first. */
        readonly crashes: readonly EvidenceCrash[];
        readonly site: ViolationSite;
      }
    | { readonly kind: 'exceptions'; readonly thrown: readonly EvidenceException[] }
    | {
        /** Status reports that contradict each other, the earlier first. */
        readonly kind: 'reports';
        readonly reports: readonly EvidenceReport[];
        readonly site: ViolationSite;
        readonly advice: string | undefined;
      }
    | {
        /** Requests that break a rule, shrunk to those that are needed. */
        readonly kind: 'script';
        readonly rule: string;
        readonly site: ViolationSite;
        readonly reproduction: Reproduction;
        /** The steps with which a replay repeats the requests. */
        readonly script: JsonObject;
      }
    | {
        /** What a custom checker returned as `anomaly` and `evidence`. */
        readonly kind: 'custom';
        readonly rule?: string | undefined;
        readonly data?: Json | undefined;
      }
    | {
        /** Any other verdict, such as that on an outage. */
        readonly kind: 'statement';
        /** One of `statements`. */
        readonly wording?: string;
        readonly site?: ViolationSite;
        readonly cycles?: readonly TransactionCycle[];
        /** The sentence of the example or the cycle that the summary quotes. */
        readonly quoted?: string | undefined;
      }
  );

interface CommonEvidence {
  /** The violations that the checker has counted. */
  readonly groups?: ExampleGroups;
  /** The standard name of the worst of them, if it has one. */
  readonly anomaly?: string;
  /** The signature of the judged finding that the verdict reports. Absent for a checker's own verdict. */
  readonly signature?: string;
}

/** By kind of violation, its worst examples. A group may have further fields, such as its count. */
export type ExampleGroups = Readonly<Record<string, { readonly examples: readonly Example[] }>>;

/** One violation. It may have further fields, which only `results.json` and the page show. */
export interface Example {
  /** One sentence without a full stop. */
  readonly words: string;
  /** The reasoning that does not fit in that sentence. */
  readonly proof?: Json;
  readonly node?: Json;
  /** The value that it is about. */
  readonly value?: Json;
  /** Present if `value` is a sum outside its bounds, and so no value that anything wrote. */
  readonly least?: Json;
  /** The elements of a list that it is about. */
  readonly list?: { readonly key: Json; readonly elements: readonly Json[] };
  /** The index of an event of each operation that it names. The last one exposed it. */
  readonly events?: readonly number[];
  /** The same for the further operations without which those are no violation, such as the renewal of a lease. */
  readonly premises?: readonly number[];
  readonly transactions?: readonly Omit<EvidenceTransaction, 'name' | 'label'>[];
}

/** The name, the place and the time of a violation that no operation exposed. */
export interface ViolationSite {
  readonly anomaly?: string | undefined;
  readonly key?: Key;
  readonly node?: string | undefined;
  readonly atNs?: number | undefined;
}

export interface EvidenceCrash {
  /** The line of the log that says why it ended, or an empty string. */
  readonly lastMessage: string;
  readonly summary: string;
  readonly log: readonly string[];
  readonly atNs?: number | null | undefined;
  readonly code?: number | null | undefined;
  readonly failedAfterHealing?: boolean | undefined;
  readonly stack?: readonly Readonly<Record<'name' | 'location' | 'origin', string>>[] | undefined;
}

export interface EvidenceException {
  readonly node: string;
  readonly stack: string;
  /** What the node was handling, as JSON. */
  readonly input: string;
}

export interface EvidenceReport {
  readonly node: string;
  readonly timeNs: number;
  /** Its content, such as `leader in term 4`. */
  readonly text: string;
}

/**
 * A minimized counterexample: the operations on one key that the violation needs, up to the
 * completion that cannot be linearized. They are not linearizable by themselves, unless `omitted`
 * shows that some were left out.
 */
export interface LinearizabilityFailure {
  readonly key: string | null;
  readonly model: string;
  /** Absent if not recorded, as for sequential consistency. */
  readonly anomaly?: AnomalyName;
  /** What the operation did wrong, without particulars. Absent if not recorded. */
  readonly violation?: string;
  readonly summary: string;
  /** From the call to the return of the operation that cannot be linearized. */
  readonly window: { readonly fromNs: number; readonly toNs: number };
  readonly operations: readonly EvidenceOperation[];
  /** The longest order that the model allows, with the state after each operation. */
  readonly linearization: readonly { readonly operation: number; readonly state: string }[];
  /** Operations that returned but cannot be linearized. */
  readonly stuck: readonly number[];
  /** The operation that contradicts the last of `stuck`, if a single one does. */
  readonly contradictedBy?: number;
  /** A clause that justifies the anomaly's name, or the order of the writes. */
  readonly proof?: string;
  /** Further operations that justify the anomaly's name, such as a later read or a failed write. */
  readonly related?: readonly EvidenceOperation[];
  /** Operations left out for length alone. */
  readonly omitted: number;
}

/** One order that explains the operations on one key of a valid history; in `details.linearization`. */
export interface Linearization {
  readonly key: string | null;
  /**
   * Every successful operation, and those of unknown outcome that take effect in this order. Null if
   * the search for the order reached a limit.
   */
  readonly order: readonly LinearizationStep[] | null;
  /** The number of operations that are left out at the end. */
  readonly omitted: number;
}

export interface LinearizationStep extends EvidenceOperation {
  /** The index of the invocation in the history. */
  readonly index: number;
  /** The state of the model after the operation. */
  readonly state: string;
}

export interface EvidenceOperation {
  readonly process: number;
  readonly node: string | null;
  readonly op: OpName;
  readonly key: Key | null;
  readonly input: Json;
  readonly output: Json;
  readonly phase: 'ok' | 'info' | 'fail';
  readonly callNs: number;
  /** Null when it had not returned. */
  readonly returnNs: number | null;
  readonly label: string;
  /** The operation's role in the anomaly, such as `also misses the write`. */
  readonly note?: string;
  readonly raw?: RawExchange;
}

/** Why one transaction must come before another (Adya 1999, section 3.1; the last two after Elle). */
export type DependencyKind = 'ww' | 'wr' | 'rw' | 'process' | 'realtime';

/**
 * A dependency cycle: each transaction must precede the next, and the last must precede the first.
 */
export interface TransactionCycle {
  /**
   * The anomaly's name in Adya and Elle: `G0`, `G1c`, `G-single`, `G2-item-realtime`, and so on.
   */
  readonly anomaly: string;
  /** One sentence without a full stop. */
  readonly summary: string;
  readonly transactions: readonly EvidenceTransaction[];
  /**
   * The outgoing dependency of each transaction, in the same order. The last one closes the cycle.
   */
  readonly dependencies: readonly EvidenceDependency[];
}

export interface EvidenceTransaction {
  /** Its name in messages: `T1`, `T2`, and so on. */
  readonly name: string;
  readonly process: number;
  readonly node: string | null;
  readonly phase: 'ok' | 'info' | 'fail';
  readonly callNs: number;
  /** Null when it had not returned. */
  readonly returnNs: number | null;
  /** What it did: `append x 3, read y [1, 2]`. */
  readonly label: string;
}

export interface EvidenceDependency {
  readonly kind: DependencyKind;
  /** An explanation, such as `T1 appended 3 to x, and T2 read it`. */
  readonly why: string;
}

/** The fewest requests that have shown a violation again. */
export interface Reproduction {
  /** One line for each request, and one in parentheses for each fault or pause. */
  readonly requests: readonly string[];
  /** The same as lines of a shell, with the answers that differ in comments. */
  readonly commands?: readonly string[];
  /** The entry of `api` that declares the behavior intended. */
  readonly declaration: string;
  /** The kinds of milder faults that did not cause it, such as `stop`. Absent if there is none. */
  readonly survived?: readonly string[];
}
