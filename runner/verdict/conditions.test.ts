import { expect, it } from 'vitest';
import type { OpEvent } from '../../core/history/event.ts';
import { listOperationEvidence } from './evidence.ts';
import { historyOf } from '../../core/history/history.ts';
import { listRoles } from '../../core/system/roles.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { createTraits } from '../../core/system/defaults.ts';
import type { Execution } from '../execution.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { finishPhase, unfinished } from '../phases/outcomes.ts';
import { createCrash } from '../testing/crashes.ts';
import { calmPlan, emptyExecution, everyPhasePassed, nemeses } from '../testing/finished-run.ts';
import { type RunFacts, decideRun, runConditions } from './conditions.ts';
import { computeRunStats } from './stats.ts';

type Change = Partial<
  Execution &
    Pick<RunFacts, 'plan' | 'faults' | 'historyVerdict' | 'logVerdicts' | 'obligations'> &
    Pick<RunFacts['circumstances'], 'windows'>
>;

function createHistory(...operations: readonly Partial<OpEvent>[]) {
  const events = operations.flatMap((each) => {
    const completion: Omit<OpEvent, 'index' | 'timeNs'> = {
      process: 0,
      op: 'read',
      key: 0,
      value: 1,
      phase: 'ok',
      ...each,
    };
    return [{ ...completion, phase: 'invoke' as const }, completion];
  });
  return historyOf(events.map((event, index) => ({ ...event, index, timeNs: index })));
}

const part = (valid: Validity) => ({ checker: 'example', valid, summary: valid });
const open = { name: 'example', isRequired: true, exercised: 0 };
const write = { op: 'write' };
const failed = finishPhase('it failed');
const simulated = { ...calmPlan, world: 'sim' } as const;

function decideAfter({
  plan = calmPlan,
  faults = [],
  historyVerdict = part('valid'),
  logVerdicts = [],
  windows = [],
  obligations = [],
  ...seen
}: Change) {
  const execution = { ...emptyExecution, history: createHistory(write, {}), ...seen };
  const stats = computeRunStats(execution.history, execution.mainEndNs, 0);
  return decideRun({
    nemeses,
    circumstances: { plan, nemeses, system: { traits: createTraits() }, windows },
    plan,
    faults,
    historyVerdict,
    logVerdicts,
    execution,
    stats,
    obligations: [...obligations, ...listOperationEvidence(stats, execution)],
    reads: undefined,
  });
}

const exitOfService = {
  service: 'seed',
  code: 0,
  atNs: 1e9,
  isOptional: false,
  hasRestarted: false,
  log: [],
};
const eviction = { targets: ['n1'], tally: { evictedPods: 1 } } as unknown as FaultWindow;

/** For each condition, a change that takes its evidence from a valid run. */
const cases: Readonly<Record<string, readonly [Validity, Change]>> = {
  'invariants-hold': [
    'invalid',
    { invariantViolations: [{ invariant: 'order', timeNs: 1, summary: 'it went back' }] },
  ],
  'no-node-crashed': ['invalid', { crashes: [createCrash({ status: 'violation' })] }],
  'services-ran': ['unknown', { serviceExits: [exitOfService], historyVerdict: part('invalid') }],
  'leader-reports-agree': ['invalid', { leaderReports: part('invalid') }],
  'history-is-correct': ['unknown', { historyVerdict: part('unknown') }],
  'no-data-was-lost': [
    'invalid',
    { history: createHistory(write, {}, { phase: 'fail', reason: 'data-loss' }) },
  ],
  'one-leader-remained': ['invalid', { splitBrain: part('invalid') }],
  'no-protocol-threw': [
    'invalid',
    { plan: simulated, thrown: [{ node: 'n1', stack: 'Error', input: '{}' }] },
  ],
  'logs-show-no-bug': ['invalid', { logVerdicts: [part('unknown'), part('invalid')] }],
  'cluster-made-progress': [
    'invalid',
    { plan: simulated, phases: { ...everyPhasePassed, catchUp: failed } },
  ],
  'budgets-protected-pods': [
    'invalid',
    { disruptionBudgets: [{ name: 'old', selectsPods: false, nodes: [] }], windows: [eviction] },
  ],
  'stopped-nodes-ended': [
    'unknown',
    {
      incarnations: [
        { node: 'n1', startNs: 0, endNs: 2e9, endlessShutdown: { waitedMs: 1000, log: [] } },
      ],
    },
  ],
  'operations-succeeded-again': ['unknown', { recovery: part('unknown') }],
  'baseline-passed': ['unknown', { baseline: part('unknown') }],
  'every-phase-finished': ['unknown', { phases: { ...everyPhasePassed, resume: unfinished } }],
  'cluster-recovered': ['unknown', { phases: { ...everyPhasePassed, healing: failed } }],
  'every-operation-succeeded': ['unknown', { history: createHistory(write, { phase: 'info' }) }],
  'reads-were-understood': [
    'unknown',
    { history: createHistory(write, {}, { phase: 'fail', isUnparsed: true }) },
  ],
  'served-between-faults': ['unknown', { stall: 'it made no progress' }],
  'standby-took-over': [
    'unknown',
    {
      standbyRoles: listRoles({ nodes: 2 }),
      statusSamples: [
        { timeNs: 0, statuses: { n1: { id: 'n1', role: 'equal', term: 0 }, n2: null } },
      ],
    },
  ],
  'reads-saw-writes': [
    'unknown',
    { history: createHistory({ value: null }, write, { phase: 'fail', value: null }) },
  ],
  'links-were-counted': ['unknown', { links: { samples: [], bypassed: [], error: 'no shell' } }],
  'schedule-was-followed': [
    'unknown',
    {
      plan: {
        ...calmPlan,
        faults: [
          { kind: 'kill', variant: 'one', atMs: 0, durationMs: 1, draw: 0, isScheduled: true },
        ],
      },
    },
  ],
  'faults-had-effect': ['unknown', { obligations: [{ ...open, kind: 'fault' }] }],
  'everything-was-tried': ['unknown', { obligations: [{ ...open, kind: 'size' }] }],
  'power-loss-reached-data': ['unknown', { facts: { sparedFilesInUse: ['/tmp/db'] } }],
  'written-keys-were-read': ['unknown', { phases: { ...everyPhasePassed, finalReads: failed } }],
  'logs-were-read': ['unknown', { logs: { gaps: ['it was deleted'], matched: [] } }],
};
const ids = runConditions.map(({ id }) => id);

it.each([calmPlan, simulated])('a run with all its evidence is valid in $world', (plan) => {
  expect(decideAfter({ plan }).verdict.valid).toBe('valid');
});

it.each<[string, object, Validity]>([
  ['completed before the test', { atNs: -1 }, 'valid'],
  ['failed before the test, and returned', { code: 1, atNs: -1, hasRestarted: true }, 'valid'],
  ['failed before the test for good', { code: 1, atNs: -1 }, 'unknown'],
  ['failed before any fault', { code: 1 }, 'unknown'],
  ['failed, but is optional', { code: 1, isOptional: true }, 'valid'],
  ['failed after a fault', { code: 1, atNs: 3e9 }, 'valid'],
  ['completed after a fault', { atNs: 3e9 }, 'unknown'],
])('a service that %s', (_, exit, expected) => {
  const windows = [{ fault: 'kill', beginNs: 2e9, activeNs: 2e9 } as FaultWindow];
  expect(
    decideAfter({ serviceExits: [{ ...exitOfService, ...exit }], windows }).verdict.valid,
  ).toBe(expected);
});

it.each(ids)('a run is not valid without the evidence for %s', (id) => {
  const [valid, change = {}] = cases[id] ?? [];
  expect(decideAfter(change)).toMatchObject({ verdict: { valid }, decidedBy: id });
});

it.each([
  ['before', 9e9, 'invalid'],
  ['after', 11e9, 'unknown'],
])('an anomaly %s a crash that a gap may have caused is %s', (_, timeNs, valid) => {
  const crash = createCrash({ status: 'doubt' });
  const gaps = [{ what: 'SIGIO', atNs: 6e9, isOutlived: false }];
  const { verdict } = decideAfter({
    crashes: [{ ...crash, seen: { ...crash.seen, gaps } }],
    invariantViolations: [{ invariant: 'order', timeNs, summary: 'it went back' }],
  });
  expect(verdict.valid).toBe(valid);
});

it.each([
  ['no-node-crashed', 'invalid', ['crash', 'incomplete-check']],
  ['no-data-was-lost', 'invalid', ['anomaly', 'incomplete-check']],
  ['history-is-correct', 'unknown', ['incomplete-check']],
  ['cluster-made-progress', 'unknown', ['incomplete-check']],
])('after a refusal of the simulator, a run that fails %s is %s', (id, valid, kinds) => {
  const facts = { simulatorRefusal: 'it refused' };
  const { verdict, findings } = decideAfter({ ...cases[id]?.[1], facts });
  expect(verdict.valid).toBe(valid);
  expect(findings.map(({ kind }) => kind)).toEqual(kinds);
  expect(findings.at(-1)?.summary).toBe('it refused');
});

const undecided = part('unknown');
const reserved = { ...undecided, details: { reservations: ['too few reads'] } };
const noWrite = createHistory({ ...write, phase: 'fail' }, {});

it.each<[string, boolean, Change]>([
  ['has too few results', false, { historyVerdict: reserved }],
  [
    'lacks an operation that never succeeded',
    false,
    { historyVerdict: undecided, history: noWrite },
  ],
  ['has no operation at all', false, { historyVerdict: undecided, history: createHistory() }],
  [
    'has too few results in one part',
    false,
    { historyVerdict: { ...undecided, parts: [part('valid'), reserved] } },
  ],
  ['gave up', true, { historyVerdict: undecided }],
  ['gave up in one part', true, { historyVerdict: { ...reserved, parts: [reserved, undecided] } }],
  [
    'gave up on some keys',
    true,
    { historyVerdict: { ...undecided, details: { unknownKeys: [1] } }, history: noWrite },
  ],
  [
    'gave up on no key',
    false,
    { historyVerdict: { ...undecided, details: { unknownKeys: [] } }, history: noWrite },
  ],
])('a checker that %s leaves a doubt that no campaign passes: %s', (_, isDoubt, change) => {
  const { verdict, findings } = decideAfter(change);
  expect([verdict.valid, findings.length]).toEqual(['unknown', Number(isDoubt)]);
});
