// @module-tag gate
import { expect, it } from 'vitest';
import { planCommand } from '../commands/testing/plans.ts';
import { simulate } from '../commands/shared/evaluate/simulate.ts';

async function livenessOf(commandLine: string, seed: number) {
  const plan = planCommand(`${commandLine} --seed ${seed}`);
  const { parts = [] } = (await simulate(plan)).results.verdict;
  return parts.find(({ checker }) => checker === 'liveness')?.valid;
}

it('a cluster is not reported as stuck because its links keep losing heartbeats', async () => {
  const commandLine =
    'register --nodes 3 --concurrency 30 --rate 100 --time 10s --keys 1 --timeout 200ms ' +
    '--nemesis partition:isolate-leader,partition:bridge,partition:ring,power,flaky:loss,flaky:duplication,flaky:slow,transfer:healthy ' +
    '--nemesis-interval 500ms --set sessions=on --set requestTimeoutMs=500 ' +
    '--set snapshotEntries=10 --set reads=lease --set electionMs=100 --set maxBatch=1 ' +
    '--set snapshotChunk=100 --set electionSpreadMs=20 --set preVote=off --set keepEntries=1 ' +
    '--set maxInflight=1';
  expect(await livenessOf(commandLine, 216)).toBe('valid');
});

it('a cluster is not reported as stuck because the client timeout is below its latency', async () => {
  expect(await livenessOf('lock -n 3 --time 1s --timeout 1ms --nemesis none', 1)).toBe('valid');
});

it.each([1, 2, 3, 4])(
  "a cluster is not reported as stuck because a lock's first client is bound to a follower (seed %i)",
  async (seed) => {
    const commandLine = 'lock -n 3 -c 3 --time 1s --forward off --nemesis none';
    expect(await livenessOf(commandLine, seed)).toBe('valid');
  },
);

it('a cluster is not reported as stuck because its only client is bound to a follower', async () => {
  const commandLine = 'register --forward off -c 1 --rate 5 --time 2s --nemesis none';
  const verdicts = new Set<string>();
  for (let seed = 1; seed <= 10; seed++) {
    verdicts.add((await simulate(planCommand(`${commandLine} --seed ${seed}`))).results.valid);
  }
  expect(verdicts).not.toContain('invalid');
  expect(verdicts).toContain('valid');
});
