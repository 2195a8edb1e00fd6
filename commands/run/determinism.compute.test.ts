// @module-tag gate
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { findSeed } from '../../core/testing/find-seed.ts';
import type { Plan } from '../../core/run/run.ts';
import { tries } from '../../core/testing/tries.ts';
import { bundledSystems as systems } from '../../systems/index.ts';
import {
  type DeterminismResult,
  formatDifference,
  runTwice,
} from '../../worlds/simulator/run-twice.ts';
import { type PlanChoices, planBundled } from '../testing/plans.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { verifyPlan } from '../shared/runs/verify.ts';

function planFor(system: string, seed: number, other: PlanChoices = {}): Plan {
  const common = { rate: 20, time: '5s', nemesis: 'all', nemesisInterval: '1s' };
  return planBundled({ ...common, system, seed, ...other });
}

async function fingerprintOf(plan: Plan): Promise<string> {
  const { execution } = await simulate(plan);
  const hash = createHash('sha256');
  for (const event of execution.history.events()) hash.update(`${JSON.stringify(event)}\n`);
  return hash.digest('hex').slice(0, 16);
}

/**
 * The simulator waits for pending promises only after events that are not marked quiet. The second
 * run also waits after every event, and copies the messages that bundled nodes otherwise share.
 */
function compareWithUnoptimized(plan: Plan): Promise<DeterminismResult> {
  let runs = 0;
  return runTwice((trace) => simulate(plan, { trace, isUnoptimized: runs++ > 0 }));
}

function expectSameRuns({ difference, events }: DeterminismResult, seed: number): void {
  expect(difference && formatDifference(difference), `seed ${seed}`).toBeNull();
  expect(events, `seed ${seed}`).toBeGreaterThan(500);
}

const seeds = tries(6);

describe.each(Object.keys(systems))('%s repeats every event and draw', (system) => {
  it(`of ${seeds} seeds without quiet events and shared messages`, async () => {
    for (let seed = 1; seed <= seeds; seed++) {
      const plan = planFor(system, seed, { nemesisInterval: '500ms' });
      expectSameRuns(await compareWithUnoptimized(plan), seed);
    }
  });

  it(`of ${seeds} other seeds`, { tags: 'second-tier' }, async () => {
    for (let seed = seeds + 1; seed <= 2 * seeds; seed++) {
      expectSameRuns(await verifyPlan(planFor(system, seed)), seed);
    }
  });
});

it('quiet events and shared messages do not change a run that stops at an invariant violation', async () => {
  const { plan } = await findSeed(
    async (seed) => {
      const candidate = planFor('raft', seed, { bug: 'raft-quorum-half' });
      return { plan: candidate, ...(await simulate(candidate)) };
    },
    ({ results }) => results.valid === 'invalid',
  );
  const { difference } = await compareWithUnoptimized(plan);
  expect(difference && formatDifference(difference)).toBeNull();
});

// Faults are named, so that a new kind of fault does not change this plan.
const recordedPlan = { time: '20s', nemesis: 'partition,kill,pause,power,clock,disk,flaky' };

/**
 * The history hashes of seed 42, in any process on any machine. A refactoring must not change them.
 * After an intended change (a protocol sends other messages, the simulator makes other random
 * choices), replace them with what the test prints.
 */
const recorded: Readonly<Record<string, string>> = {
  raft: '338bf9371c02e817',
  paxos: 'f0466f8786a7bc65',
  quorum: '0fe49cf2186d84d3',
  'primary-backup': '829121a3f582d2ce',
  shards: '872bb6217b3ed7c1',
  chain: '723f8dd4f007e6dc',
};

// These follow the runs of every system above, so they also detect state that leaks between runs.
describe('seed 42', () => {
  it.each(Object.keys(recorded))('of %s has the recorded history', async (system) => {
    const found = await fingerprintOf(planFor(system, 42, recordedPlan));
    const advice = `the history of seed 42 of ${system} is another one now. Was that meant? Then record ${found} in commands/run/determinism.compute.test.ts`;
    expect(found, advice).toBe(recorded[system]);
  });

  it('differs from seed 43', async () => {
    const [one, other] = await Promise.all(
      [42, 43].map((seed) => fingerprintOf(planFor('raft', seed))),
    );
    expect(one).not.toBe(other);
  });
});
