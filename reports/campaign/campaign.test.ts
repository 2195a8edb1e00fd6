import { relative } from 'node:path';
import { describe, expect, it } from 'vitest';
import { hostileValues } from '../testing/hostile.ts';
import { sampleCampaign } from '../testing/sample-campaign.ts';
import { parseTags, unescaped } from '../testing/tags.ts';
import type { CampaignSummary } from '../../core/run/campaign-summary.ts';
import { renderCampaignJunit } from './junit.ts';
import { renderCampaignPage } from './page.ts';
import { createUnexplainedBug } from '../../diagnosis/bugs/run-bugs.ts';
import { formatWhole } from '../document/verbose.ts';
import { formatMarkdown } from '../document/markdown.ts';
import { createCampaignDocument } from './document.ts';

const formatCampaign = (summary: CampaignSummary) => formatWhole(createCampaignDocument(summary));
const renderCampaignMarkdown = (summary: CampaignSummary) =>
  formatMarkdown(createCampaignDocument(summary));

const bug = sampleCampaign.bugs[0]!;

const quiet: CampaignSummary = {
  ...sampleCampaign,
  valid: 'valid',
  reason: 'no failure',
  bugs: [],
  failures: [],
  unknowns: [],
  problems: [],
  faults: [],
  landmarks: [],
};

describe('the campaign page', () => {
  it('shows the verdict, failure kinds, reproduction commands and saved runs', async () => {
    const page = unescaped(await renderCampaignPage(sampleCampaign));
    for (const words of [
      '✗ Invalid',
      '13 of 100 runs failed',
      'stale read',
      'crashed: it threw',
      '12 runs',
      'dtest run register --seed 3',
      'store/register-raft/x',
      'at step (raft.ts:1:2)',
      'reads local',
      'no cas ever succeeded',
      '1,000 – 1,999',
      '88.9 %',
      'came out otherwise',
      'kill during leadership transfer',
      'never',
    ]) {
      expect(page, words).toContain(words);
    }
  });

  it('omits empty sections', async () => {
    const page = await renderCampaignPage(quiet);
    expect(page).not.toMatch(/id="(?:failures|unknowns|problems|landmarks)"/u);
    expect(page).toContain('No faults were injected.');
  });

  it('runs no script, fetches nothing, and allows only its own style', async () => {
    const page = await renderCampaignPage(sampleCampaign);
    expect(page).not.toMatch(/<script|src=|url\(|@import/u);
    expect(page).toMatch(/content="default-src 'none'; style-src 'sha256-[\w+/=]+'/u);
  });

  it.each(hostileValues)('shows %j as text', async (value) => {
    const [group] = sampleCampaign.failures;
    const [example] = group?.examples ?? [];
    const examples = [{ ...example!, reason: value, command: value, path: value, stack: value }];
    const hostile: CampaignSummary = {
      ...sampleCampaign,
      reason: value,
      seeds: value,
      command: value,
      path: value,
      problems: [value],
      combinations: sampleCampaign.combinations.map((each) => ({ ...each, settings: value })),
      bugs: [{ ...bug, title: value, example: { ...bug.example!, ...examples[0] } }],
      failures: [{ ...group!, outcome: 'crashed', kind: value, examples }],
    };
    const tags = (page: string): string[] => (page.match(/<[a-z]+/gu) ?? []).sort();
    const plain = JSON.parse(
      JSON.stringify(hostile, (_, each: unknown) => (each === value ? 'plain' : each)),
    ) as CampaignSummary;
    expect(tags(await renderCampaignPage(hostile))).toEqual(tags(await renderCampaignPage(plain)));
    expect(parseTags(renderCampaignJunit(hostile)).map(({ name }) => name)).toEqual(
      parseTags(renderCampaignJunit(plain)).map(({ name }) => name),
    );
  });
});

it('the campaign page links to saved runs', async () => {
  const [group] = sampleCampaign.failures;
  const [example] = group!.examples;
  const saved = (path: string, outcome: 'invalid' | 'crashed'): Promise<string> =>
    renderCampaignPage(
      {
        ...sampleCampaign,
        bugs: outcome === 'invalid' ? [{ ...bug, example: { ...bug.example!, path } }] : [],
        failures: [{ ...group!, outcome, examples: [{ ...example!, path }] }],
      },
      (each) => relative(sampleCampaign.path, each),
    );
  expect(await saved('store/register-raft/2026-01-31T12-00-00.000', 'invalid')).toContain(
    'href="../../register-raft/2026-01-31T12-00-00.000/report.html"',
  );
  expect(await saved('store/bank/1', 'crashed')).toContain('href="../../bank/1/crash.txt"');
  expect(await saved('parts/#1/bank/1', 'invalid')).toContain(
    'href="../../../parts/%231/bank/1/report.html"',
  );
  expect(await saved('<b>', 'invalid')).toContain('<code>&#60;b&#62;</code>');
});

describe('the other campaign reports', () => {
  it('mark failed combinations and new bugs as JUnit failures', () => {
    const xml = renderCampaignJunit(sampleCampaign);
    const names = parseTags(xml).map(({ name }) => name);
    expect(names.filter((name) => name === 'testcase')).toHaveLength(3);
    expect(names.filter((name) => name === 'failure')).toHaveLength(2);
    expect(unescaped(xml)).toContain('dtest run register --seed 3');
    const properties = parseTags(xml).filter(({ name }) => name === 'property');
    expect(properties.map(({ attributes }) => attributes)).toEqual([
      { name: 'seed', value: sampleCampaign.seeds },
      { name: 'command', value: sampleCampaign.command },
    ]);
  });

  it('start with the verdict and include commands', () => {
    for (const text of [formatCampaign(sampleCampaign), renderCampaignMarkdown(sampleCampaign)]) {
      expect(text.slice(0, 40).toLowerCase()).toContain('invalid');
      expect(text).toContain('dtest run register --seed 3');
    }
    expect(formatCampaign(sampleCampaign).split('\n').at(-1)).toBe(
      'reproduce  dtest campaign --reads index,local',
    );
  });

  it('list coverage points that were rarely reached', () => {
    expect(formatCampaign(sampleCampaign)).toContain(
      'unreached  kill during leadership transfer\nrare       snapshot installation (1 run)\n',
    );
  });

  it('show the label of an invariant instead of its saved name', async () => {
    const [group] = sampleCampaign.failures;
    const kind = 'invariants: never older';
    const summary = {
      ...sampleCampaign,
      bugs: [{ ...bug, ...createUnexplainedBug(kind) }],
      failures: [{ ...group!, kind }],
    };
    for (const render of [
      formatCampaign,
      renderCampaignMarkdown,
      renderCampaignJunit,
      renderCampaignPage,
    ]) {
      const text = await render(summary);
      expect(text).toContain('timestamp monotonicity');
      expect(text).not.toContain('never older');
    }
  });

  it('show how to resume a campaign that stopped early', () => {
    const cut = { ...sampleCampaign, endedEarly: 'ended early by the user', done: 40 };
    expect(formatCampaign(cut)).toContain('dtest campaign --resume store/campaign/x');
    expect(formatCampaign({ ...cut, path: 'my store/x' })).toContain("--resume 'my store/x'");
    expect(formatCampaign(sampleCampaign)).not.toContain('--resume');
  });
});

it('the whole text and the page list what was excused', async () => {
  const excuse = (kind: string, why: string) =>
    ({ ...sampleCampaign.failures[0]!, status: 'excused', kind, count: 2, excuse: why }) as const;
  const otherFindings = [
    { ...excuse('exit in write', 'a rename failed'), count: 1 },
    excuse('exit in sync', 'a call failed'),
    excuse('exit in write', 'a call failed'),
    excuse('outage', 'a disk was wiped'),
  ];
  expect(formatCampaign({ ...quiet, otherFindings })).toContain('excused: exit in write');
  expect(await renderCampaignPage({ ...quiet, otherFindings })).toContain('exit in write');
});

it('a warning is shown in the words of one run', () => {
  const group = sampleCampaign.failures[0]!;
  const examples = [{ ...group.examples[0]!, seed: 2, reason: 'the log of n1 ends with "bye"' }];
  const kind = 'the log of a node ends with …';
  const otherFindings = [{ ...group, status: 'warning', kind, count: 4, examples } as const];
  expect(JSON.stringify(createCampaignDocument({ ...quiet, otherFindings }))).toContain(
    '4 runs, such as seed 2: the log of n1 ends with',
  );
});
