import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { junitDocument } from '../../../reports/junit-document.ts';
import { createWorkspace } from '../../testing/workspace.ts';

const { directory, dtest, read, write } = createWorkspace();
const events = [
  { type: 'invoke', f: 'write', value: 1 },
  { type: 'ok', f: 'write', value: 1 },
  { type: 'invoke', f: 'read', value: null },
  { type: 'ok', f: 'read', value: 1 },
];
const history = events.map((event) => `${JSON.stringify({ process: 0, ...event })}\n`).join('');
write('history.jsonl', history);

describe('the reports of a command', () => {
  it.each([
    ['an unknown flag', 'history.jsonl --no-such-flag'],
    ['a missing input', 'absent.jsonl'],
  ])('replace those of an earlier pass after %s', async (_, args) => {
    const reports = '--junit junit.xml --markdown=summary.md';
    expect((await dtest(`check history.jsonl ${reports} --html page.html`)).exitCode).toBe(0);
    const { exitCode, stdout } = await dtest(`check ${args} ${reports} --html page.html --json`);
    expect([exitCode, JSON.parse(stdout)]).toMatchObject([
      254,
      { exitCode: 254, outcome: { status: 'badInput' } },
    ]);
    expect(read('junit.xml')).toContain('errors="1"');
    expect(read('summary.md')).toMatch(/^## ❌ error/u);
    expect(existsSync(join(directory, 'page.html'))).toBe(false);
  });

  it('are also replaced at a path that only the configuration file names', async () => {
    write('dtest.config.json', '{ "junit": "configured.xml" }');
    write('configured.xml', '<?xml version="1.0"?><testsuites/>');
    expect((await dtest('run --set password=swordfish --no-such-flag')).exitCode).toBe(254);
    expect(read('configured.xml')).toContain('errors="1"');
    expect(read('configured.xml')).not.toContain('swordfish');
  });

  it('do not replace an input that a wrong command line names as a report', async () => {
    expect((await dtest('check --junit history.jsonl')).exitCode).toBe(254);
    expect(read('history.jsonl')).toBe(history);
  });

  it('are not green if one of them could not be written', async () => {
    const { exitCode, stdout } = await dtest(
      'check history.jsonl --junit junit.xml --markdown history.jsonl/summary.md',
    );
    expect([exitCode, stdout]).toEqual([
      255,
      expect.stringMatching(/^✗ ERROR {2}the test passed, but/u),
    ]);
    expect(read('junit.xml')).toContain('errors="1"');
  });

  it('do not include a page that shows a pass, if one of them could not be written', async () => {
    const { exitCode, stderr } = await dtest(
      'check history.jsonl --junit history.jsonl/junit.xml --html withheld.html',
    );
    expect([exitCode, stderr]).toEqual([
      255,
      expect.stringContaining('withheld.html was not written'),
    ]);
    expect(existsSync(join(directory, 'withheld.html'))).toBe(false);
  });

  it('keep test cases apart whose long names differ only at the end', () => {
    const xml = junitDocument({
      name: 'suite',
      className: 'dtest.check',
      outcome: { exitCode: 0, reason: '' },
      startedAt: '',
      seconds: 0,
      properties: { command: '' },
      cases: ['a', 'b'].map((end) => ({ name: `${'directory/'.repeat(30)}${end}`, problem: null })),
      output: '',
    });
    expect(new Set(xml.match(/<testcase name="[^"]*"/gu)).size).toBe(2);
  });
});
