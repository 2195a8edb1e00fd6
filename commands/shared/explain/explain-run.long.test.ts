import { describe, expect, it } from 'vitest';
import type { Plan, Run } from '../../../core/run/run.ts';
import { findSeed } from '../../../core/testing/find-seed.ts';
import { formatExplanation } from '../../../reports/explanation/text.ts';
import { listSearches, createSearchPlanner } from '../../../scripts/bugs/search.ts';
import { simulate } from '../evaluate/simulate.ts';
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
function runShards(workload: string, bug: string, flags: string, seed: number): Promise<Run> {
  const args = `${workload} --invariants off --nodes 3 --rate 100 ${flags}`.split(' ');
  return runOf(createSearchPlanner({ system: 'shards', bug, words: args })(seed));
}

/** The terminal's text, on one line. */
async function explainInWords(run: Run): Promise<string> {
  return formatExplanation(await explainRun(run)).replaceAll(/\s+/gu, ' ');
}

/** Searches for a run whose explanation matches. */
function findExplanation(
  run: (seed: number) => Promise<Run>,
  pattern: RegExp,
  from = 1,
): Promise<string> {
  return findSeed(
    async (seed) => explainInWords(await run(seed)),
    (text) => pattern.test(text),
    { from },
  );
}

describe('the explanation of a simulated run', () => {
  it('shows the read that a leader served alone', async () => {
    const text = await findExplanation(
      (seed) => runWithBug('raft-stale-leader-read', seed),
      /(n\d) \(leader\) cut off; healed at [\d.]+ s.*read → \d+ on \1 \(leader in term \d+\)[^✗]* \1 received no message/u,
    );
    expect(text).toMatch(
      /by the acknowledgment, messages with (\d+) had reached n\d.*read → \1 on n\d \(leader in term \d+\)[^✗]* received no message/u,
    );
    expect(text).not.toContain('necessary');
  });

  it('shows a message that was sent before its writes were durable', async () => {
    expect(await explainInWords(await findFailure('raft-vote-not-durable'))).toMatch(
      /sends vote-reply .* with writes not synced/u,
    );
  });

  it('shows what a node lost for an invariant violation, and ends at the violating step', async () => {
    const explanation = (await explainRun(await findFailure('raft-own-vote-not-durable')))!;
    expect(formatExplanation(explanation).replaceAll(/\s+/gu, ' ')).toMatch(
      / fault: .*lost power.*not synced.*last index: \d+ → \d+.*"vote durability" states/u,
    );
    const last = explanation.steps.findLast(({ kind }) => kind === 'trace');
    expect(last).toMatchObject({ isBlamed: true, rank: 0 });
    expect(explanation.nodes.map(({ held }) => 'vote' in held)).toEqual([true, true, true]);
  });

  it('says who added an element that was reported as failed, and where it was stored', async () => {
    const text = await findExplanation(
      (seed) =>
        runOf({ ...planWithBug('client-timeout-as-fail', seed), workload: 'set', timeMs: 2000 }),
      /reported as failed/u,
    );
    expect(text).toMatch(
      /process \d+: add (\d+) on n\d .*reported as failed.*key \d+, element \1 = stored.*must report it as indeterminate/u,
    );
  });

  it('follows the transfer behind a wrong total to its abort on one shard and its commit on another', async () => {
    const flags =
      '--time 6s --nemesis kill:one,power:after-sending,partition:isolate-one --nemesis-interval 400ms --set recoverMs=200';
    const text = await findExplanation(
      (seed) => runShards('bank', '2pc-timeout-abort', flags, seed),
      /shard (\d) transaction (\S+): .*shard \1 key \d+: \d+ → \d+.*shard (?!\1)\d transaction \2: .*\[\2 abort\]/u,
      2,
    );
    const [, total, amount] =
      /total (\d+).*total 500.*transfer \{from: \d+, to: \d+, amount: (\d+)\}/u.exec(text) ?? [];
    expect(Math.abs(Number(total) - 500), text).toBe(Number(amount));
  });

  it('says nothing about messages if the seed now produces another history', async () => {
    const run = await findFailure('raft-follower-read');
    const { steps } = (await explainRun({
      ...run,
      plan: { ...run.plan, seed: run.plan.seed + 1 },
    }))!;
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
