// @module-tag gate
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { isLinux } from '../../../core/host/platform.ts';
import { isInstalled } from '../../../core/testing/programs.ts';
import raft from '../../../examples/go-raft/kv.system.ts';
import type { RunOptions } from '../../../index.ts';
import { type SimulationResult, simulate } from '../evaluate/simulate.ts';
import { createRunRequest } from '../../run/run.ts';
import { simulateShortened } from './shortened-run.ts';

const program = { ...raft, cwd: join(import.meta.dirname, '../../../examples/go-raft') };

/** Lists when the records show harm to a node in the main phase. They do not depend on the list of acts. */
function listHarmNs({ execution, originNs }: SimulationResult): number[] {
  const ofMachines = (execution.machineEvents ?? [])
    .filter(
      ({ kind, text, ambushedCall }) =>
        ['kill', 'power'].includes(kind) ||
        /^cut off.*\(|^paused \(it s[ey]/.test(text) ||
        ambushedCall !== undefined,
    )
    .map(({ timeNs }) => timeNs - originNs);
  const ofFaults = [...execution.history.events()]
    .filter(({ phase }) => phase === 'begin')
    .map(({ timeNs }) => timeNs);
  return [...ofMachines, ...ofFaults].filter((timeNs) => timeNs < execution.mainEndNs);
}

function listEventsBefore({ execution }: SimulationResult, untilNs: number) {
  return [...execution.history.events()].filter(({ timeNs }) => timeNs < untilNs);
}

async function expectCut(options: RunOptions): Promise<void> {
  const load = { world: 'sim', time: '4s', rate: 30, seed: 1, fullRun: true };
  const { plan, parts } = await createRunRequest({ ...load, ...options });
  const whole = await simulateShortened(plan, { maxActs: Infinity }, parts);
  const { acts } = whole.run;
  expect(whole.simulated.events).toBe((await simulate(plan, { parts })).events);
  expect(acts.length).toBeGreaterThan(2);
  expect(acts.filter(({ fault, atNs }) => fault === undefined && atNs >= 0)).toEqual([]);

  const limit = Math.ceil(acts.length / 2);
  const refusedNs = acts[limit]!.atNs;
  const cut = { maxActs: limit, workloadEndNs: refusedNs + 1e8 };
  const { run, simulated } = await simulateShortened(plan, cut, parts);
  expect(simulated.execution.mainEndNs).toBeLessThan(whole.simulated.execution.mainEndNs);
  expect(run.acts).toEqual(acts.slice(0, limit));
  expect(listEventsBefore(simulated, refusedNs)).toEqual(
    listEventsBefore(whole.simulated, refusedNs),
  );
  expect(listHarmNs(simulated).filter((timeNs) => timeNs > acts[limit - 1]!.atNs)).toEqual([]);
}

it('marks a wrong result, which a shorter run may list in place of another', async () => {
  const load = { world: 'sim', time: '1s', rate: 500, seed: 7, nemesis: 'none' };
  const { plan, parts } = await createRunRequest({ ...load, set: { reads: 'local' } });
  const { run } = await simulateShortened(plan, { maxActs: Infinity }, parts);
  expect(run.bugs).toMatchObject([{ isWrongResult: true }]);
});

describe('a run with fewer acts is the same up to there, and has no later one', () => {
  it.each(['partition,kill', 'ambush:sync', 'power:after-syncing'])(
    'for a protocol under %s',
    (nemesis) => expectCut({ system: 'raft', nodes: 3, nemesis, nemesisInterval: '500ms' }),
  );

  it.skipIf(!isLinux() || !isInstalled('go')).each(['ambush:power', 'ambush:handover'])(
    'for a program under %s',
    (fault) => expectCut({ system: program, nemesis: [{ fault, at: '200ms', for: '3500ms' }] }),
  );
});
