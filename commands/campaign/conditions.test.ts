import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readPackageJson } from '../../core/host/package-root.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { getBundledParts } from '../../plan/registry/parts.ts';
import { planBundled } from '../testing/plans.ts';
import { noPhaseFinished } from '../../runner/phases/outcomes.ts';
import { evaluateRun } from '../../runner/verdict/evaluate.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { renderCampaignJunit } from '../../reports/campaign/junit.ts';
import { createCampaignDirectory } from './campaign-directory.ts';
import type { CampaignPlan } from './campaign-plan.ts';
import { campaign } from './campaign.ts';
import { campaignConditions } from './conditions.ts';
import {
  type Digest,
  createDigest,
  createHarnessErrorDigest,
  createNondeterminismDigest,
  createTimeoutDigest,
} from './digest.ts';
import { classifyMessage } from '../../diagnosis/failure-kind.ts';
import { merge } from './merge/merge.ts';
import { createNamedChecker } from '../../workloads/checked-by.ts';
import { nemeses } from '../../runner/testing/finished-run.ts';
import { formatWhole } from '../../reports/document/verbose.ts';
import { createCampaignDocument } from '../../reports/campaign/document.ts';

const store = createSuiteDirectory();

const passed: Digest = {
  outcome: 'valid',
  ok: 9,
  fail: 0,
  info: 0,
  mismatch: 0,
  faults: {},
  virtualMs: 5,
  events: 50,
};
const failed: Digest = { ...passed, outcome: 'invalid', kind: 'stale read' };
const plan = planBundled({
  nodes: 3,
  rate: 50,
  time: '2s',
  nemesis: 'kill',
  nemesisInterval: '1h',
  seed: 1,
});
const run = await simulate(plan);
const ended = { ...run, history: run.execution.history };
const weak = createDigest(ended, null);
const cutOff = await evaluateRun(
  plan,
  { ...run.execution, phases: noPhaseFinished },
  getBundledParts(plan.workload, plan.system).workload.checker(plan),
  { nemeses },
);
const incomplete = createDigest({ ...ended, results: cutOff }, null);
const unrepeated = createNondeterminismDigest(failed, 'event 7 differs');
const hung = createTimeoutDigest(1000);
const aborted = createHarnessErrorDigest(new Error('out of memory'));

/** Saves a campaign of three seeds, of which the first have these results. */
async function save(
  digests: readonly object[],
  plan: Partial<CampaignPlan> = {},
  summary?: Partial<CampaignSummary>,
): Promise<string> {
  const path = await createCampaignDirectory(store, {
    schema: 2,
    dtest: readPackageJson().version,
    node: '24',
    startedAt: new Date().toISOString(),
    command: 'dtest campaign',
    seeds: '1..3',
    combinations: [{ workload: 'register', words: ['--swarm', 'wide'] }],
    ...plan,
  });
  const lines = digests.map(
    (digest, at) => `${JSON.stringify({ combination: 0, seed: at + 1, wallMs: 1, ...digest })}\n`,
  );
  writeFileSync(join(path, 'results.jsonl'), lines.join(''));
  if (summary !== undefined) writeFileSync(join(path, 'summary.json'), JSON.stringify(summary));
  return path;
}

function expectInEveryOutput(summary: CampaignSummary, valid: string): void {
  const read = (name: string): string => readFileSync(join(summary.path, name), 'utf8');
  const exitCode = ['valid', 'invalid', 'unknown'].indexOf(valid);
  const heading = new RegExp(`^\\W*${valid}`, 'iu');
  expect(summary).toMatchObject({ valid, exitCode });
  expect(JSON.parse(read('summary.json'))).toMatchObject({ valid, exitCode });
  expect(formatWhole(createCampaignDocument(summary))).toMatch(heading);
  expect(read('summary.md')).toMatch(heading);
  expect(read('summary.html')).toContain(`class="verdict ${valid}"`);
  expect(/<failure[^>]* type="(\w+)"/u.exec(renderCampaignJunit(summary))?.[1] ?? 'valid').toBe(
    valid,
  );
}

const withoutEvidence: Readonly<Record<string, readonly [Digest[], string, string]>> = {
  'no-run-failed': [[passed, hung, failed], 'invalid', 'stale read'],
  'every-failure-repeated': [[passed, passed, unrepeated], 'unknown', 'not repeatably'],
  'no-run-hung': [[passed, passed, hung], 'unknown', 'did not end'],
  'no-harness-error': [[passed, passed, aborted], 'unknown', 'with an error'],
  'every-run-was-complete': [[passed, passed, incomplete], 'unknown', 'left a doubt'],
  'every-seed-ran': [[passed, passed], 'unknown', 'only 2 of 3 runs'],
  'every-combination-passed': [[weak, weak, weak], 'unknown', 'was conclusive'],
  'everything-was-tried': [
    [passed, passed, { ...weak, tried: ['fault kill'] }],
    'unknown',
    'not tried: kill',
  ],
  'most-runs-conclusive': [[passed, weak, weak], 'unknown', '2 of 3 runs were inconclusive'],
};

// bugs/bugs.test.ts has the cases that need a bug file, and the first has its own test below.
const testedElsewhere = [
  'no-failure-unconfirmed',
  'no-known-bug-grew',
  'every-bug-has-a-system',
  'fixed-bugs-were-tried',
  'some-run-escaped-known-bugs',
];

it.each(campaignConditions.filter(({ id }) => !testedElsewhere.includes(id)))(
  'a campaign is not valid without $id',
  async ({ id }) => {
    const [digests, valid, reason] = withoutEvidence[id]!;
    const obligations = [{ kind: 'fault', name: 'kill', isRequired: true }] as const;
    const combinations = [{ workload: 'register', words: ['--swarm', 'wide'], obligations }];
    const summary = await merge({ folders: [await save(digests, { combinations })], store });
    expectInEveryOutput(summary, valid);
    expect(summary.reason).toContain(reason);
  },
);

it.each([
  [1, 'valid', []],
  [2, 'unknown', ['key 4 was stale']],
])(
  'a campaign at its time limit, whose seed %i had failed once, is %s',
  async (seed, valid, listed) => {
    const shard = await save([passed], {}, { done: 1, reachedTimeLimit: true });
    const line = { ...failed, reason: 'key 4 was stale', combination: 0, seed, wallMs: 0 };
    writeFileSync(join(shard, 'unconfirmed.jsonl'), `${JSON.stringify(line)}\n`);
    const summary = await merge({ folders: [shard], store });
    expectInEveryOutput(summary, valid);
    const examples = (summary.unconfirmed ?? []).flatMap((group) => group.examples);
    expect(examples.map(({ reason }) => reason)).toEqual(listed);
    const page = readFileSync(join(summary.path, 'summary.html'), 'utf8');
    for (const output of [page, renderCampaignJunit(summary)])
      for (const reason of listed) expect(output).toContain(reason);
  },
);

it('a run whose search gave up is incomplete', async () => {
  const checker = createNamedChecker('linearizable', {
    model: 'cas-register',
    algorithm: 'search',
  });
  const results = await evaluateRun(plan, run.execution, checker, { nemeses, maxSteps: 1 });
  expect(createDigest({ ...ended, results }, null).gap).toBe('incomplete-run');
});

it('a seed that merely proved too little leaves a campaign valid', async () => {
  expectInEveryOutput(
    await campaign({ resume: await save([passed, weak, passed]), store }),
    'valid',
  );
});

it.each([
  ['valid', 'reached its time limit', {}, { done: 1, reachedTimeLimit: true }],
  ['valid', 'reached it in 0.1.0', {}, { done: 1, endedEarly: 'the time limit ran out' }],
  ['unknown', 'was interrupted', {}, { done: 1, reachedTimeLimit: false }],
  ['unknown', 'lost a result', {}, { done: 2, reachedTimeLimit: true }],
  ['unknown', 'is only one of two', { shard: '1/2' }, { done: 1, reachedTimeLimit: true }],
])('a merged campaign is %s if its shard %s', async (valid, _, plan, summary) => {
  expectInEveryOutput(
    await merge({ folders: [await save([passed], plan, summary)], store }),
    valid,
  );
});

describe('a finished campaign of dtest 0.1.0', () => {
  const resume = async (last: object): Promise<CampaignSummary> =>
    campaign({ resume: await save([passed, passed, last], { dtest: '0.1.0' }), store });

  it.each([unrepeated, hung, aborted])('is unknown after $gap', async (digest) => {
    expect((await resume({ ...digest, gap: undefined })).valid).toBe('unknown');
  });

  it('has commands that leave the choices of a seed to that version', async () => {
    expect((await resume(failed)).failures[0]?.examples[0]?.command).toBe(
      'dtest run register --swarm wide --world sim --seed 3 # needs dtest 0.1.0',
    );
  });
});

it('a doubt that is a sentence keeps its numbers and its line to copy in the headline', async () => {
  const reason = "a race got status 500; add: accept: ['[POST /users, POST /users] status 500']";
  const kind = classifyMessage(reason);
  const doubtful = { ...incomplete, reason, kind };
  const summary = await merge({ folders: [await save([passed, passed, doubtful])], store });
  expect(summary.reason).toContain(`of 1 kind: ${reason}`);
});
