// @module-tag gate
import { describe, expect, it } from 'vitest';
import { planCommand } from '../testing/plans.ts';
import { simulate } from '../shared/evaluate/simulate.ts';

function planFor(shape: string, seed: number) {
  return planCommand(
    `register -n 3 --rate 30 --time 6s --set snapshotEntries=10 --nemesis-interval 700ms --nemesis ambush:${shape},transfer --seed ${seed}`,
  );
}

describe.each([
  ['files', /lost power \(file renamed, before the sync\)/u],
  ['sync', /lost power \(log compacted/u],
  ['cut-off', /cut off \(handing over\)/u],
  ['new-leader', /cut off \(leading term [3-9]\)/u],
  ['second-election', /lost power \(first answer in term \d\)/u],
  ['hung-disk', /its disk hangs \(candidate in term \d\)[^]*lost power \(its disk hung\)/u],
  ['bare-majority', /cut off \(left out of term [3-9]\)/u],
])('ambush:%s', (shape, moment) => {
  it('is injected at its trigger, and a correct Raft survives it', async () => {
    const logs: string[] = [];
    const onLog = (_: string, log: string) => Promise.resolve(void logs.push(log));
    for (const seed of [1, 2, 3]) {
      const { results } = await simulate(planFor(shape, seed), { listener: { onLog } });
      expect(results.valid, results.reason).toBe('valid');
    }
    expect(logs.join()).toMatch(moment);
  });

  it('gives the same history when every event waits for pending promises', async () => {
    const eventsOf = async (isUnoptimized: boolean) => [
      ...(await simulate(planFor(shape, 1), { isUnoptimized })).execution.history.events(),
    ];
    expect(await eventsOf(true)).toEqual(await eventsOf(false));
  });
});

it.each([
  ['files --set snapshotEntries=10', 'wal-snapshot-not-atomic'],
  ['sync', 'raft-ack-not-durable'],
  ['cut-off', 'raft-ack-on-append'],
  ['hung-disk', 'raft-leader-not-durable'],
  ['new-leader', 'raft-ack-by-index'],
  ['second-election --invariants off', 'raft-vote-not-durable'],
  ['bare-majority', 'raft-vote-ignores-log'],
  ['late-votes --set preVote=off --set checkQuorum=off', 'raft-stale-vote-counted'],
  ['late-acks --set reads=lease', 'raft-lease-from-ack'],
  ['idle-leader --set checkQuorum=off', 'raft-stale-leader-read'],
  ['paused-leader --set checkQuorum=off', 'raft-stale-leader-read'],
])('ambush:%s finds %s, and that seed passes without the bug', async (ambush, bug) => {
  const check = async (flags: string) => {
    const command = `register -n 3 --rate 30 --time 6s --nemesis-interval 1s --nemesis ambush:${ambush} ${flags}`;
    return (await simulate(planCommand(command))).results.valid;
  };
  let seed = 1;
  while (seed <= 10 && (await check(`--seed ${seed} --bug ${bug}`)) !== 'invalid') seed++;
  expect(seed).toBeLessThanOrEqual(10);
  expect(await check(`--seed ${seed}`)).toBe('valid');
});
