import { describe, expect, it } from 'vitest';
import type { FaultEvent, HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { JsonObject } from '../../core/json.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { Exercised, Plan, RunStats } from '../../core/run/run.ts';
import { lock } from '../../workloads/lock.ts';
import type { Execution } from '../execution.ts';
import { calmPlan, emptyExecution, nemeses } from '../testing/finished-run.ts';
import { summarizeExercised } from './exercised.ts';
import { assessFaults } from './fault-effects.ts';

type Step = Omit<OpEvent, 'index' | 'timeNs'> | Omit<FaultEvent, 'index' | 'timeNs'>;

interface Scenario {
  readonly nemesis?: readonly string[];
  /** The nodes that are reported as leader, one after the other, from time 0 and time 100. */
  readonly leaders?: readonly string[];
  readonly hasNoLeader?: boolean;
}

const stats = { byOp: { read: { ok: 1 } } } as unknown as RunStats;

/** Only partitions are scheduled. */
function summarize(steps: readonly Step[], scenario: Scenario = {}): Exercised {
  const { nemesis = ['partition'], leaders = [], hasNoLeader } = scenario;
  const plan = {
    world: 'local',
    nodes: 3,
    nemesis,
    faults: [{ kind: 'partition' }],
  } as unknown as Plan;
  const events = steps.map((step, index): HistoryEvent => ({ ...step, index, timeNs: index + 1 }));
  const statusSamples = leaders.map((id, term): StatusSample => ({
    timeNs: 100 * term,
    statuses: { [id]: { id, role: 'leader', term } },
  }));
  const execution = { history: historyOf(events), statusSamples } as unknown as Execution;
  const kinds = [...new Set(nemesis.map((name) => name.replace(/:.*/, '')))];
  const assessment = assessFaults(execution, { nemeses, kinds, isSimulated: false });
  return summarizeExercised(plan, execution, {
    nemeses,
    assessment,
    reads: [],
    unsupported: [],
    asked: [],
    stats,
    hasNoLeader,
  });
}

function isolate(node: string, seen: JsonObject = {}): Step[] {
  return (['begin', 'active', 'end'] as const).map((phase) => ({
    process: 'nemesis',
    fault: 'partition',
    faultId: 0,
    phase,
    value: { variant: 'isolate-one', targets: [node], seen, dropped: phase === 'end' ? 4 : 0 },
  }));
}

function accept(node: string): Step {
  return { process: 0, phase: 'ok', op: 'write', value: 1, node };
}

function reject(node: string): Step {
  return { process: 0, phase: 'fail', reason: 'refused', op: 'write', value: 1, node };
}

describe('failovers without leader reports', () => {
  const primary = [reject('n2'), accept('n1'), ...isolate('n1')];
  it.each([
    { what: 'the primary stays', then: [accept('n1')], failovers: 0 },
    { what: 'a backup takes over', then: [accept('n2')], failovers: 1 },
    { what: 'both accept writes', then: ['n2', 'n1', 'n2', 'n1'].map(accept), failovers: 1 },
    { what: 'the primary returns', then: [accept('n2'), reject('n1'), accept('n1')], failovers: 2 },
  ])('are $failovers if $what', ({ then: steps, failovers }) => {
    const exercised = summarize([...primary, ...steps]);
    expect(exercised).toMatchObject({ failovers, failoverEvidence: 'acknowledged-writes' });
  });

  it.each([
    [4000, 1],
    [30, 0],
  ])('after writes paused for %d ms during a forced failover are %d', (afterMs, failovers) => {
    const forced = isolate('n1', { failover: { to: 'n3', afterMs } });
    const exercised = summarize([accept('n1'), accept('n2'), ...forced, accept('n3')]);
    expect(exercised.failovers).toBe(failovers);
    expect(exercised.notTried.join()).not.toContain('isolating the leader');
  });

  it('are not observable if every node acknowledges writes', () => {
    const exercised = summarize([accept('n1'), accept('n2'), ...isolate('n1'), accept('n3')]);
    expect(exercised.failovers).toBe(0);
    expect(exercised.notTried).toContainEqual(expect.stringContaining('not observable'));
  });

  it('include a change of the leader before the first fault', () => {
    const before = [accept('n1'), reject('n2'), accept('n2'), reject('n1')];
    const exercised = summarize([...before, ...isolate('n2'), accept('n3')]);
    expect(exercised).toMatchObject({ failovers: 2, failoverEvidence: 'acknowledged-writes' });
  });

  it('are not inferred from errors of nodes that take turns with writes', () => {
    const before = [accept('n1'), accept('n2'), accept('n1'), reject('n1')];
    expect(summarize([...before, ...isolate('n2'), accept('n3')]).failovers).toBe(0);
  });

  it('are not missed in a system without a leader', () => {
    const exercised = summarize([accept('n1'), ...isolate('n1')], { hasNoLeader: true });
    expect(exercised.notTried.join()).not.toMatch(/failover|leader/);
  });
});

describe('what was not tried', () => {
  const leaders = ['n1', 'n2'];
  const noRestart = 'restart (no node was restarted)';

  it('includes isolating the leader, unless a partition did that', () => {
    expect(summarize(isolate('n1'), { leaders }).notTried).toEqual([noRestart]);
    expect(summarize(isolate('n2'), { leaders }).notTried).toEqual([
      'isolating the leader (no partition cut it off)',
      noRestart,
    ]);
  });

  it('includes requested kinds and variants that the run had no time for', () => {
    const nemesis = ['partition:isolate-one', 'partition:ring', 'pause'];
    expect(summarize(isolate('n1'), { leaders, nemesis }).notTried).toEqual([
      'partition:ring (never injected)',
      'pause (never scheduled; use a longer --time)',
      noRestart,
    ]);
  });
});

it.each([
  { leaseMs: 10, isTested: true },
  { leaseMs: 4, isTested: false },
])('a restart without a kill tests a held lock within its lease: %j', ({ leaseMs, isTested }) => {
  const acquire = { op: 'acquire', key: 0, value: { leaseMs } };
  const steps: Step[] = [
    { ...acquire, process: 0, phase: 'invoke' },
    { ...acquire, process: 0, phase: 'ok' },
    { ...acquire, process: 1, phase: 'invoke' },
    { ...acquire, process: 1, phase: 'fail', reason: 'mismatch' },
  ];
  const history = historyOf(steps.map((step, index) => ({ ...step, index, timeNs: index * 2e6 })));
  const incarnations = [
    { node: 'n1', startNs: -1, endNs: 3e6 },
    { node: 'n1', startNs: 5e6, endNs: Infinity },
  ];
  const { notTried } = summarizeExercised(
    { ...calmPlan, checkerOptions: { fencing: 'none' } },
    { ...emptyExecution, history, incarnations },
    {
      nemeses,
      assessment: { faults: [], effective: [] },
      reads: [],
      unsupported: [],
      asked: [],
      stats,
      workload: lock,
    },
  );
  expect(notTried.join().includes('a lock held across a restart')).toBe(!isTested);
});
