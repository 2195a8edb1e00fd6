import { describe, expect, it } from 'vitest';
import type { Plan, Run } from '../../core/run.ts';
import { findSeed } from '../../core/testing/find-seed.ts';
import { formatExplanation } from '../../reports/explanation/text.ts';
import { listSearches, createSearchPlanner } from '../../scripts/bugs/search.ts';
import { simulate } from '../plan/simulate.ts';
import { explainRun } from './explain-run.ts';

async function runOf(plan: Plan): Promise<Run> {
  const { execution, results } = await simulate(plan);
  const { history } = execution;
  return { name: 'x', path: 'x', startedAt: 'x', command: 'x', plan, facts: {}, history, results };
}

function planWithBug(bug: string, seed: number): Plan {
  return createSearchPlanner(listSearches(new RegExp(`^raft ${bug}$`))[0]!)(seed);
}

function runWithBug(bug: string, seed: number): Promise<Run> {
  return runOf(planWithBug(bug, seed));
}

function findFailure(bug: string): Promise<Run> {
  return findSeed(
    (seed) => runWithBug(bug, seed),
    ({ results }) => results.valid === 'invalid',
  );
}

/** Runs a bug of two-phase commit without invariants, so that the clients see it. */
function runShards(workload: string, bug: string, flags: string): Promise<Run> {
  const args = `${workload} --invariants off --nodes 3 --rate 100 ${flags}`.split(' ');
  return runOf(createSearchPlanner({ system: 'shards', bug, words: args })(2));
}

/** The terminal's text, on one line. */
async function explainInWords(run: Run): Promise<string> {
  return formatExplanation(await explainRun(run)).replaceAll(/\s+/gu, ' ');
}

describe('the explanation of a simulated run', () => {
  it('shows the read that a leader served alone, and whether the faults are needed', async () => {
    const text = await explainInWords(await runWithBug('raft-stale-leader-read', 1));
    expect(text).toContain('n1 (leader) cut off; healed at 2.785 s; without this fault, the run');
    expect(text).toContain('by the acknowledgment, messages with 278 had reached n2');
    expect(text).toMatch(/read → 278 on n1 \(leader in term 4\)[^✗]* n1 received no message/u);
    expect(text).toContain('Without injected faults, this seed does not fail in this way');
  });

  it('shows a message that was sent before its writes were durable', async () => {
    expect(await explainInWords(await findFailure('raft-vote-not-durable'))).toMatch(
      /sends vote-reply .* with writes not synced/u,
    );
  });

  it('shows what a node lost for an invariant violation, and ends at the violating step', async () => {
    const explanation = (await explainRun(await findFailure('raft-own-vote-not-durable')))!;
    expect(formatExplanation(explanation).replaceAll(/\s+/gu, ' ')).toMatch(
      /without this fault, the run passes.*lost power.*not synced.*last index: \d+ → \d+.*"vote durability" states/u,
    );
    const last = explanation.steps.findLast(({ kind }) => kind === 'trace');
    expect(last).toMatchObject({ isBlamed: true, rank: 0 });
    expect(explanation.nodes.map(({ held }) => 'vote' in held)).toEqual([true, true, true]);
  });

  it('says who added an element that was reported as failed, and where it was stored', async () => {
    const plan = { ...planWithBug('client-timeout-as-fail', 1), workload: 'set', timeMs: 2000 };
    expect(await explainInWords(await runOf(plan))).toMatch(
      /process 9: add 70 on n1 .*reported as failed.*key 1, element 70 = stored.*must report it as indeterminate/u,
    );
  });

  it('follows the transfer behind a wrong total to its abort on one shard and its commit on another', async () => {
    const flags =
      '--time 6s --nemesis kill:one,power:after-sending,partition:isolate-one --nemesis-interval 400ms --set recoverMs=200';
    const run = await runShards('bank', '2pc-timeout-abort', flags);
    expect(await explainInWords({ ...run, facts: { campaign: '' } })).toMatch(
      /total 504.*total 500.*transfer \{from: 1, to: 3, amount: 4\}.*shard 2 transaction (\S+): .*shard 2 key 3: 111 → 115.*shard 1 transaction \1: .*\[\1 abort\]/u,
    );
  });

  it('says nothing about messages if the seed now produces another history', async () => {
    const run = await runWithBug('raft-follower-read', 1);
    const { steps } = (await explainRun({ ...run, plan: { ...run.plan, seed: 2 } }))!;
    expect(steps.filter(({ kind, details }) => kind === 'trace' || details !== undefined)).toEqual(
      [],
    );
    expect(steps.some(({ isBlamed }) => isBlamed)).toBe(true);
  });

  it('does not exist for a valid run', async () => {
    const args = 'register -n 3 --rate 50 --time 1s --nemesis none'.split(' ');
    const plan = createSearchPlanner({ system: 'raft', bug: null, words: args })(1);
    expect(await explainRun(await runOf(plan))).toBeNull();
  });
});
