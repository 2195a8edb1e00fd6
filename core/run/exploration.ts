import type { StatementAccess } from '../system/statement.ts';
import type { Validity } from '../verdict/verdict.ts';
import type { RecordEntry } from '../verdict/obligations.ts';
import type { Outcome } from '../verdict/exit-codes.ts';

/** The result of `explore`, which is also saved as `exploration.json`. */
export interface Exploration {
  /** The format version. */
  readonly schema: 2;
  readonly valid: Validity;
  readonly system: string;
  /** ISO 8601. */
  readonly startedAt: string;
  /** Including the start of the system. */
  readonly elapsedMs: number;
  /** The directory with `report.html`, `junit.xml` and the nodes' logs. */
  readonly path: string;
  readonly scenarios: readonly ScenarioResult[];
  /** What it owed beyond its essential cases, and how often it did that. Absent if not recorded. */
  readonly obligations?: readonly RecordEntry[];
  /** What `dtest replay` needs besides the pins. Absent if not recorded. */
  readonly inputs?: ExplorationInputs;
  /** Present if it passed, but its command failed afterwards. */
  readonly failedWith?: Outcome;
}

export interface ExplorationInputs {
  /** The file of the scenarios, relative to the project. Absent if a program called `explore`. */
  readonly file?: string;
  /** The values of `set`, with secrets masked. */
  readonly settings: Readonly<Record<string, string>>;
  /** The configured values of `expectedExit`. Absent if there were none. */
  readonly expectedExits?: readonly string[];
  /** The configured values of `logViolation`. Absent if there were none. */
  readonly logViolations?: readonly string[];
  /** Options such as `timeout` and `delay`, if they differ from their defaults. */
  readonly durations: Readonly<Record<string, string>>;
  /** The options that select cases, if they differ from their defaults. Absent if none does, and if not recorded. */
  readonly selection?: CaseSelection;
}

export interface CaseSelection {
  /** Comma-separated. */
  readonly faults?: string;
  readonly pairs?: boolean;
  readonly preemptions?: number;
  readonly time?: string;
}

export interface ScenarioResult {
  readonly name: string;
  readonly valid: Validity;
  /** One sentence without a full stop. */
  readonly reason: string;
  /** The cases that ran, in order. */
  readonly cases: readonly CaseResult[];
  /** Absent if cases were pinned, and if not recorded. */
  readonly coverage?: Coverage;
  /** How many known cases did not run, by fault, or as `interleaving` or `pair`. */
  readonly leftOut: Readonly<Record<string, number>>;
  /** Why they did not run, as a clause. Absent if none was left out. */
  readonly leftOutBecause?: string;
  /** The evidence of the cases that failed or were inconclusive. */
  readonly failures: readonly Failure[];
  /** The run without faults. */
  readonly baseline: { readonly durationMs: number; readonly steps: readonly Step[] };
  readonly warnings: readonly string[];
  /** Only for a list of requests. */
  readonly comparison?: Comparison;
  readonly elapsedMs: number;
}

/** How the requests of a list compared with their serial runs. */
export interface Comparison {
  readonly requests: readonly string[];
  /** The races of two requests, or the faults of one. Pairs without a conflict are absent. */
  readonly parts: readonly {
    readonly requests: readonly string[];
    readonly result: Validity | RequestFinding['level'];
  }[];
  /** By request, its status when it runs alone, such as `303 to /cart`. Absent if not recorded. */
  readonly responses?: Readonly<Record<string, string>>;
  /** Warnings, notes and accepted findings. The others are in `failures`. */
  readonly findings: readonly Failure[];
  /** What is ignored, the columns whose values differ in every run, and the ignored Redis roles. */
  readonly notCompared: Readonly<Record<'ignored' | 'generated' | 'roles', readonly string[]>>;
}

export interface RequestFinding {
  /** As `accept` takes it. */
  readonly id: string;
  readonly level: 'invalid' | 'warning' | 'note' | 'accepted';
  /**
   * A `race` had another outcome, or only another `response`. After a fault, a `success` or a `retry`
   * left other rows, or the retry `repeated` the request. A `crash` may follow either.
   */
  readonly kind: 'race' | 'response' | 'success' | 'retry' | 'repeated' | 'crash';
  readonly requests: readonly string[];
  /** The tables, columns, keys and calls that differ, if any. For the kind `response`, the statuses. */
  readonly subjects: readonly string[];
  /** The nearest serial order, and the changed rows relative to it, with secrets masked. */
  readonly rows?: Readonly<Record<'order' | 'extra' | 'missing' | 'common', readonly string[]>>;
}

/**
 * How many commits, HTTP requests that may change data, and conflicts between concurrent requests
 * there are, and how many have had all their essential cases.
 */
export type Coverage = Readonly<
  Record<'commit' | 'request' | 'conflict', { readonly covered: number; readonly total: number }>
>;

/** A part of a scenario that has no faults. */
export type Phase = 'prepare' | 'check';

export interface CaseResult {
  /** The case's faults or its order of requests, as the option `pin` accepts them. */
  readonly pin: string;
  /** `not-reached`: the statement that the case names was not sent. */
  readonly result: 'passed' | 'failed' | 'inconclusive' | 'not-reached';
  /** Including dtest's own checks before the next case. */
  readonly durationMs: number;
}

/** What went wrong in one run of a scenario. */
export interface Problem {
  /**
   * `timeout`: `eventually` gave up. `log`: a node logged a violation. `error`: the scenario threw
   * something other than an assertion. `open-transaction` includes a lock that stays on an idle connection.
   */
  readonly kind: 'assertion' | 'timeout' | 'hang' | 'crash' | 'log' | 'open-transaction' | 'error';
  readonly message: string;
  /** For the crash of a node, its error or else how it ended. */
  readonly cause?: string;
  /** A stack trace, or the end of a node's log. */
  readonly log: readonly string[];
}

export interface Failure extends Problem {
  /** Empty if the scenario failed without faults. */
  readonly pin: string;
  /** Why it does not prove a bug, and what to do. Absent if it does. */
  readonly doubt?: string;
  /** Present if a comparison with serial runs found it. */
  readonly finding?: RequestFinding;
  readonly steps: readonly Step[];
}

/** A statement in the trace of a case. */
export interface Step {
  readonly caller: string;
  readonly callee: string;
  readonly text: string;
  readonly parameters: readonly (string | null)[];
  /** Absent if not recorded. */
  readonly access?: StatementAccess;
  /** It changed data, or may have. */
  readonly hasChanged?: boolean;
  /** It made an effect durable, or sent one out of its process. */
  readonly isCommitPoint?: boolean;
  readonly phase?: Phase;
  /** In an interleaving, the number of the concurrent request that sent it. */
  readonly request?: number;
  /** Absent if the server did not reply. */
  readonly reply?: string;
  /** What dtest did at this statement. */
  readonly fault?: string;
  readonly note?: string;
  /** Statements like it are also sent while no scenario runs. */
  readonly isBackground?: boolean;
}
