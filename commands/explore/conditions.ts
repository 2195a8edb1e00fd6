import {
  type Condition,
  adaptCondition,
  met,
  notEstablished,
  requireEvidence,
  violated,
} from '../../core/verdict/decision.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { Problem, ScenarioResult } from '../../core/run/exploration.ts';
import { countCases } from '../../reports/exploration/steps.ts';
import { plural } from '../../reports/format.ts';
import {
  logsShowNoBug,
  logsWereRead,
  noNodeCrashed,
  workFinished,
} from '../../runner/verdict/shared-conditions.ts';
import type { BaselineFacts } from './baseline.ts';
import type { LogFindings } from './node-problems.ts';
import { maxSteps } from './trace.ts';

// A scenario is valid if it meets every condition below.

export interface ScenarioFacts
  extends BaselineFacts, Pick<ScenarioResult, 'cases' | 'failures' | 'leftOutBecause'> {
  /** The first unexpected exit, during a case or between two. */
  readonly crash: Problem | undefined;
  readonly logs: LogFindings;
  readonly isInterrupted: boolean;
  readonly harnessError: string | undefined;
  readonly isPinned: boolean;
  readonly wantsFaults: boolean;
  readonly hasInjectedFault: boolean;
  readonly isSerialized: boolean;
  /** The essential cases that missed a statement that every run without faults had sent. */
  readonly unreached: readonly string[];
  /** The essential interleavings that missed their statement in every attempt. */
  readonly unreachedConflicts: readonly string[];
  /** The commands that no other request could overtake, because of a shared connection. */
  readonly blockedConflicts: readonly string[];
  /** The response of a scenario that did no more than an anonymous visitor does. */
  readonly loginPage: string | undefined;
}

/** If one of these is not met, passing cases would not show that the application was tested. */
export const baselineConditions: readonly Condition<BaselineFacts>[] = [
  requireEvidence('a-request-succeeded', ({ outcomes }) =>
    outcomes.length === 0 || outcomes.includes(null)
      ? []
      : [`no request succeeded without faults: ${[...new Set(outcomes)].slice(0, 3).join('; ')}`],
  ),
  requireEvidence('statements-were-decoded', (facts) => facts.opaqueStores.slice(0, 1)),
  requireEvidence('statements-were-seen', ({ databases, statements }) => {
    if (databases.length > 0 && !databases.some(({ isUsed }) => isUsed)) {
      const names = databases.map(({ name }) => name).join(' or ');
      return [`no statement reached ${names} through dtest; connect to the \`url\` of the role`];
    }
    return statements === 0 ? ['the scenario sent no statement through dtest'] : [];
  }),
  requireEvidence('statements-were-recorded', ({ isTruncated }) =>
    isTruncated
      ? [
          `the scenario sends more than ${plural(maxSteps, 'statement')}; move its fixtures into \`prepare\`, or split it`,
        ]
      : [],
  ),
];

export type SearchFacts = Pick<
  ScenarioFacts,
  'cases' | 'failures' | 'isInterrupted' | 'harnessError'
>;

export const searchFinished: Condition<SearchFacts> = adaptCondition(
  workFinished,
  ({ cases, isInterrupted, harnessError }) => ({
    unit: 'case',
    done: cases.length,
    isInterrupted,
    harnessError,
  }),
  'search-finished',
);

export const noCaseFailed: Condition<SearchFacts> = {
  id: 'no-case-failed',
  assess(facts) {
    const proven = facts.failures.find(({ doubt }) => doubt === undefined);
    const { pin, message } = proven ?? facts.failures[0] ?? {};
    if (message === undefined) return met;
    const total = formatCases(facts);
    if (proven) return violated(`${countCases(facts, 'failed')} of ${total}: ${message}`);
    if (pin === '') return notEstablished(`the scenario fails without faults: ${message}`);
    return notEstablished(
      `${countCases(facts, 'inconclusive')} of ${total} inconclusive: ${message}`,
    );
  },
};

/** In order of precedence for the headline. */
export const scenarioConditions: readonly Condition<ScenarioFacts>[] = [
  searchFinished,
  noCaseFailed,
  adaptCondition(noNodeCrashed, ({ crash }) => (crash ? toVerdict(crash) : null)),
  adaptCondition(logsShowNoBug, ({ logs: { problem } }) => (problem ? [toVerdict(problem)] : [])),
  ...baselineConditions,
  requireEvidence('data-was-written', ({ writeRequest, hasWritten, isPinned }) =>
    writeRequest === undefined || hasWritten || isPinned
      ? []
      : [
          `nothing that dtest can see was written after ${writeRequest}; either the application refused the request, or its store is not a database role`,
        ],
  ),
  requireEvidence('login-was-passed', ({ loginPage }) =>
    loginPage === undefined
      ? []
      : [
          `the scenario may only have met a login page (${loginPage}), since it wrote no more than an anonymous visitor does; log in with a \`session\`, or let the request store \`id\``,
        ],
  ),
  requireEvidence('requests-overlapped', ({ isSerialized }) =>
    isSerialized
      ? [
          'the concurrent requests never overlapped, because the application served one at a time; give it more threads, or its role `nodes: 2`',
        ]
      : [],
  ),
  requireEvidence('commits-were-reached', ({ unreached }) =>
    unreached.map(
      (pin) =>
        `an essential case was never reached: ${pin}; make every run send the same statements, with its own \`id\` and a login that survives a restart`,
    ),
  ),
  requireEvidence('conflicts-were-reached', ({ unreachedConflicts: all }) =>
    all
      .slice(0, 1)
      .map(
        (pin) =>
          `the race at ${plural(all.length, 'essential conflict')} never ran, because the statements differ between runs: ${pin}; make every run send the same text, and turn off caches or, in a list, set \`restart: true\` or \`ignore\` the table`,
      ),
  ),
  requireEvidence('conflicts-were-reordered', ({ blockedConflicts: all }) =>
    all
      .slice(0, 1)
      .map(
        (command) =>
          `the race at ${plural(all.length, 'essential conflict')} never ran, because the requests share a connection to Redis, on which none can overtake ${command}; give the role that sends it \`nodes: 2\` or, in a list, \`ignore\` the key`,
      ),
  ),
  requireEvidence('pins-were-reached', ({ cases, isPinned }) => {
    const missed = isPinned ? cases.find(({ result }) => result === 'not-reached') : undefined;
    if (missed === undefined) return [];
    return [`the pinned case was not reached: ${missed.pin}; explore without the pin`];
  }),
  requireEvidence('faults-were-injected', (facts) => {
    const { cases, wantsFaults, hasInjectedFault, leftOutBecause } = facts;
    if (countCases(facts, 'passed') > 0 && (hasInjectedFault || !wantsFaults)) return [];
    const why = leftOutBecause === undefined ? '' : `, because ${leftOutBecause}`;
    return cases.length === 0
      ? [`the scenario passes without faults, but no other case ran${why}`]
      : [`no fault was injected in ${formatCases(facts)}${why}`];
  }),
  adaptCondition(logsWereRead, ({ logs }) => logs.gaps),
];

function toVerdict({ kind, message }: Problem): Verdict {
  return { checker: kind, valid: 'invalid', summary: message };
}

function formatCases({ cases }: SearchFacts): string {
  return plural(cases.length, 'case');
}
