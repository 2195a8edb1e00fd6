import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { linearizable } from '../../checkers/linearizability/index.ts';
import { createBundledModel } from '../../checkers/models/index.ts';
import { brief } from '../../checkers/testing/brief.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { listViolations } from '../../diagnosis/evidence/violations.ts';
import { renderExplanationSection } from '../../reports/explanation/section.ts';
import { checkFiles } from '../../cli/check/check-files.ts';
import { checkFlagsFor, filesOf } from '../../cli/testing/check-flags-for.ts';
import { formatEvidenceLines } from '../../cli/check/evidence-lines.ts';

let directory = '';
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-retell-'));
});
afterAll(() => {
  rmSync(directory, { recursive: true });
});

const stale = brief(`
  0 invoke write 1
  1 invoke write 9
  0 ok write 1
  0 invoke write 2
  0 ok write 2
  2 invoke read
  2 ok read 1
  1 ok write 9
`);

/** The first key has a violation, the second is valid, and a third has a violation much later. */
const events: readonly OpEvent[] = [
  ...stale.flatMap((event) => [
    { ...event, key: 'a' },
    {
      ...event,
      key: 'b',
      process: event.process + 10,
      ...(event.op === 'read' ? { value: event.phase === 'ok' ? 2 : null } : {}),
    },
  ]),
  ...stale.map((event) => ({ ...event, key: 'c' })),
].map((event, index) => ({ ...event, index, timeNs: index * 1e6 }));

function file(all: readonly OpEvent[]): string {
  const path = join(directory, 'history.jsonl');
  writeFileSync(path, all.map((event) => `${JSON.stringify(event)}\n`).join(''));
  return path;
}

async function checkWith(all: readonly OpEvent[], stream: boolean): Promise<Verdict | undefined> {
  const outcome = await checkFiles([file(all)], checkFlagsFor({ stream }));
  return filesOf(outcome)[0]?.verdict;
}

describe('a violation found while streaming', () => {
  it.each([
    ['of one key among others', events],
    ['without keys', stale],
  ])('is reported as if the file had been checked in memory, %s', async (_, all) => {
    const [whole, streamed] = [await checkWith(all, false), await checkWith(all, true)];
    expect(whole?.valid).toBe('invalid');
    expect(streamed?.valid).toBe('invalid');
    const first = (verdict?: Verdict) => (verdict?.details?.failures as unknown[])[0];
    expect(first(streamed)).toEqual(first(whole));
    expect(streamed?.summary).toContain('stale read');
    expect(streamed?.details?.algorithms).toHaveProperty('stream');
  });
});

describe('the evidence of a streaming checker', () => {
  const stream = linearizable(createBundledModel('register')).stream?.();
  let verdict: Verdict | null = null;
  for (const event of stale) verdict = stream?.next(event) ?? verdict;
  const invalidVerdict = verdict as unknown as Verdict;

  it('names the operation that cannot be linearized, and explains why no order is shown', () => {
    const lines = formatEvidenceLines({ verdict: invalidVerdict });
    expect(lines.filter((line) => line.includes('✗'))).toHaveLength(1);
    expect(lines.join(' ')).toContain(
      'no order of the operations is shown, because the history was checked',
    );
  });

  it('is rendered with the operations that were in flight', () => {
    const [failure] = listViolations(invalidVerdict);
    const results = { verdict: invalidVerdict };
    const { markup = '' } = renderExplanationSection({ history: historyOf([]), results }) ?? {};
    for (const { label } of failure!.references) expect(markup).toContain(label);
    expect(markup).toContain('cannot be linearized');
  });
});
