import { describe, expect, it } from 'vitest';
import type { Outcome } from '../../core/verdict/exit-codes.ts';
import { formatHeadline } from '../headline.ts';
import { invalidRun } from '../testing/invalid-run.ts';
import { hostileRun } from '../testing/hostile-run.ts';
import { sampleCampaign } from '../testing/sample-campaign.ts';
import { sampleRun } from '../testing/sample-run.ts';
import { createCampaignDocument } from '../campaign/document.ts';
import { omitRepeats } from './repeats.ts';
import { createUntriedRow } from './rows.ts';
import { createRunDocument } from '../run-document.ts';
import { formatBrief } from './blocks.ts';
import { chooseNextStep } from '../campaign/next-step.ts';

const next = { command: 'dtest campaign', purpose: 'more runs' };
const repeat = (text: string, length: number) => Array.from({ length }, (_, at) => `${text} ${at}`);

function listLines(outcome: Outcome, body: string): string[] {
  return `${formatHeadline(outcome, false)}\n${body}`.split('\n');
}

describe('a headline', () => {
  it.for([
    [`${'all is well, '.repeat(6)}really; ${'and more '.repeat(9)}`, /really;$/u],
    [`${'word '.repeat(40)}end`, /word$/u],
    ['x'.repeat(200), /x$/u],
  ] as const)('fits in 120 characters, and loses nothing (%#)', ([reason, end]) => {
    const lines = formatHeadline({ exitCode: 1, reason }, false).split('\n');
    expect(lines[0]).toMatch(end);
    expect(lines.filter(({ length }) => length > 120)).toEqual([]);
    expect(lines.join('').replaceAll(' ', '')).toBe(`✗INVALID${reason.replaceAll(' ', '')}`);
  });
});

describe('a run', () => {
  const warnings = repeat('n2 exited', 9).map((summary) => ({ summary, log: [] }));

  it('that passes keeps its table and a warning within 12 lines', () => {
    const run = sampleRun({ ops: 2000, seconds: 30 });
    const results = { ...run.results, thresholds: [], exitCode: 0, warnings };
    const lines = listLines(results, formatBrief(createRunDocument({ ...run, results }, { next })));
    expect(lines.length).toBeLessThanOrEqual(12);
    expect(lines.join('\n')).toMatch(/^without faults .+\nunder faults /mu);
    expect(lines.join('\n')).toMatch(/^warning .*n2 exited 0/mu);
    expect(lines.at(-1)).toBe('next       dtest campaign   # more runs');
  });

  it('that fails keeps the step that exposed the violation within 20 lines', () => {
    const run = invalidRun({ ops: 200, seconds: 10 });
    const results = { ...run.results, warnings };
    const lines = listLines(results, formatBrief(createRunDocument({ ...run, results }, { next })));
    expect(lines.length).toBeLessThanOrEqual(20);
    expect(lines.join('\n')).toMatch(/^✗ +\d+\. /mu);
  });

  it('shows the control characters of its values as text', () => {
    expect(formatBrief(createRunDocument(hostileRun('\u{1b}[2J\r')))).not.toMatch(/[^\P{Cc}\n]/u);
  });
});

describe('a campaign', () => {
  const [bug] = sampleCampaign.bugs;
  const passed = {
    ...sampleCampaign,
    valid: 'valid',
    exitCode: 0,
    bugs: [],
    unknowns: [],
  } as const;

  it('lists every bug', () => {
    const bugs = repeat('cause', 15).map((title) => ({ ...bug!, title }));
    expect(
      formatBrief(createCampaignDocument({ ...sampleCampaign, bugs })).match(/cause \d+/gu),
    ).toHaveLength(15);
  });

  it('counts all that it has excused in one row', () => {
    const otherFindings = repeat('exit in call', 25).map((kind, at) => ({
      ...sampleCampaign.failures[0]!,
      status: 'excused' as const,
      kind,
      count: 2,
      excuse: at === 0 ? 'a disk was wiped' : 'a call failed',
    }));
    const lines = listLines(
      passed,
      formatBrief(createCampaignDocument({ ...passed, otherFindings })),
    );
    expect(lines.length).toBeLessThanOrEqual(12);
    expect(lines).toContain(
      'allowed    50 problems that dtest does not count as a bug, most often because a call failed',
    );
  });

  it('that passes proposes the seeds after its own', () => {
    const command = 'dtest campaign --seeds 11..30 --nodes 3';
    expect(chooseNextStep({ ...passed, seeds: '11..30', command })?.command).toBe(
      'dtest campaign --seeds 31..50 --nodes 3',
    );
  });
});

it('what was not tried loses its reasons before it loses a name', () => {
  const formatLine = (length: number) =>
    createUntriedRow(
      repeat('fault', length).map((name) => `${name} (it was not chosen)`),
      1,
    ).forms[0];
  expect(formatLine(5)?.join()).toMatch(/fault 1 \(it was not chosen\); .*; fault 4$/u);
  expect(formatLine(40)?.join()).toMatch(/^not tried {2}fault 0; fault 1; .*; and \d+ more$/u);
});

it('a quotation is left out even if its numbers were replaced', () => {
  const title = 'node crash: panic: index N is out of range in the log';
  expect(omitRepeats('n2 exited at 3.1 s: panic: index 7 is out of range in the log', title)).toBe(
    'n2 exited at 3.1 s: …',
  );
  expect(omitRepeats('a node crash on n2', title)).toBe('a node crash on n2');
});
