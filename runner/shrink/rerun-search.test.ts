import { expect, it } from 'vitest';
import { planBundled } from '../../commands/testing/plans.ts';
import type { Plan } from '../../core/run/run.ts';
import type { Witness } from '../../core/verdict/witness.ts';
import { listRerunPasses } from './rerun-passes.ts';
import { searchByRerunning } from './rerun-search.ts';

const first: Plan = {
  ...planBundled({ time: '60s', nodes: 3, seed: 1 }),
  faults: [0, 1, 2, 3, 4].map((draw) => ({
    kind: 'kill',
    variant: 'one',
    atMs: 5000 + 10_000 * draw,
    durationMs: 8000,
    draw,
  })),
};

const has = ({ faults }: Plan, ...draws: number[]): boolean =>
  draws.every((wanted) => faults.some(({ draw }) => draw === wanted));

/** `turn` counts the earlier runs of the same plan. */
function search(fails: (plan: Plan, turn: number) => boolean, { maxRuns = Infinity } = {}) {
  const runs: string[] = [];
  const rerun = (plan: Plan) => {
    const turn = runs.filter((each) => each === JSON.stringify(plan)).length;
    runs.push(JSON.stringify(plan));
    return Promise.resolve(fails(plan, turn) ? plan : ('passed' as const));
  };
  const passes = listRerunPasses(first, undefined);
  return searchByRerunning<Plan>(first, rerun, { passes, isSpent: () => runs.length >= maxRuns });
}

it('keeps only the necessary faults, although each plan passes its first run', async () => {
  const { failure, hasSpareFault } = await search((plan, turn) => turn > 0 && has(plan, 0, 3));
  expect(failure).toMatchObject({ faults: [{ draw: 0 }, { draw: 3 }], keys: 2, concurrency: 3 });
  expect(failure?.timeMs).toBeLessThan(15_000);
  expect(hasSpareFault).toBe(false);
});

it('keeps a fault that makes the failure reliable, but does not call it necessary', async () => {
  const result = await search((plan, turn) => has(plan, 4) || turn === 0);
  expect(result).toMatchObject({ failure: { faults: [{ draw: 4 }] }, hasSpareFault: true });
});

it('shrinks a rare failure', async () => {
  const { failure } = await search((plan, turn) => has(plan, 1) && turn === 4);
  expect(failure?.faults).toMatchObject([{ draw: 1 }]);
});

it('keeps an unconfirmed failure when the budget ends', async () => {
  const result = await search(() => true, { maxRuns: 1 });
  expect(result).toMatchObject({ failure: { faults: [{ draw: 4 }] } });
});

it('finds nothing if no run fails', async () => {
  expect((await search(() => false)).failure).toBeUndefined();
});

it('tries each kind of fault early if many lie between an update and its loss', async () => {
  const mixed = { ...first, faults: first.faults.with(2, { ...first.faults[2]!, kind: 'power' }) };
  const witness = { atNs: 61e9, operations: [{ callNs: 1e9 }] } as unknown as Witness;
  let runs = 0;
  const rerun = (plan: Plan) => {
    runs++;
    return Promise.resolve(has(plan, 2) ? plan : ('passed' as const));
  };
  const options = { passes: listRerunPasses(mixed, witness), isSpent: () => runs >= 5 };
  const { failure } = await searchByRerunning<Plan>(mixed, rerun, options);
  expect(failure?.faults).toMatchObject([{ kind: 'power', atMs: 2000 }]);
});

it('keeps the keys if fewer make the failure less reliable', async () => {
  const { failure } = await search((plan, turn) => plan.keys === first.keys || turn % 4 < 3);
  expect(failure?.keys).toBe(first.keys);
});
