import { describe, expect, it } from 'vitest';
import { createWorkspace } from '../testing/workspace.ts';

/** A history in Jepsen's format. The last read is stale; the other operations are unrelated. */
const edn = [
  ':write 1',
  ':write 2',
  ':read nil 2',
  ':write 3',
  ':read nil 3',
  ':write 4',
  ':read nil 3',
]
  .flatMap((line, at) => {
    const [f = '', asked = '', got = asked] = line.split(' ');
    const event = (type: string, value: string, ms: number): string =>
      `{:type :${type}, :process ${at % 2}, :f ${f}, :value ${value}, :time ${ms}000000, :index ${ms}}`;
    return [event('invoke', asked, 2 * at), event('ok', got, 2 * at + 1)];
  })
  .join('\n');

describe('a history from another tool', () => {
  const { dtest, read, write } = createWorkspace();
  write('history.edn', edn);

  it('gets a report next to it', async () => {
    const { stdout, exitCode } = await dtest('report', 'history.edn');
    expect([exitCode, stdout]).toEqual([
      0,
      expect.stringMatching(/^INVALID history\.edn: not line/u),
    ]);
    expect(stdout).toContain('report  history.report.html');
    for (const part of [
      '✗ Invalid',
      'id="explanation"',
      'data-chart="throughput"',
      'id="timeline"',
    ]) {
      expect(read('history.report.html')).toContain(part);
    }
  });

  it("gets a report if it is a directory of etcd's robustness tests", async () => {
    const Input = { Type: 'range', Range: { Start: 'k' }, Txn: null, LeaseGrant: null };
    // The revision grows although nothing is written.
    const operations = [1, 5].map((Revision) => {
      const Output = { Range: {}, Revision, 'member-id': 'a1' };
      return JSON.stringify({ ClientId: 1, Input, Output, Call: Revision, Return: Revision + 1 });
    });
    write('robustness/client-1/operations.json', operations.join('\n'));
    expect((await dtest('report', 'robustness')).stdout).toMatch(/^INVALID robustness/u);
    expect(read('robustness.report.html')).toContain('✗ Invalid');
  });

  it('gets a report from dtest check --html, with the given checker options', async () => {
    const line = 'check history.edn --model register --html pages/own.html';
    expect((await dtest(line)).exitCode).toBe(1);
    expect(read('pages/own.html')).toContain(
      'checker linearizable, model register, 7 operations, jepsen-edn',
    );
    const { exitCode, stderr } = await dtest(line, 'history.edn');
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('one history to draw')]);
  });

  it('is shrunk to a minimal invalid history', async () => {
    const { stdout, exitCode } = await dtest('shrink', 'history.edn');
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('from 7 operations to 3 in')]);
    expect(stdout.match(/^ {2}(?:write|read)\b.* ok$/gmu)).toHaveLength(3);
    const again = await dtest('check', 'history.shrunk.jsonl', '--quiet');
    expect([again.exitCode, again.stdout]).toEqual([1, expect.stringMatching(/^INVALID/u)]);
  });

  it.each([
    ['report', 0, 'INVALID calls.csv'],
    ['shrink', 1, 'from 4 operations to 3'],
  ])('is read by dtest %s with a mapping', async (command, code, text) => {
    const rows = ['1,put,/a,1,0,1', '1,put,/a,2,2,3', '1,put,/b,3,4,5', '2,get,/a,1,6,7'];
    write('calls.csv', ['client,op,path,value,t0,t9', ...rows].join('\n'));
    write('mapping.json', '{"fields": {"start": "t0", "end": "t9"}}');
    const mapping = ['--mapping', 'mapping.json', '--map', 'key=path'];
    const { stdout, exitCode } = await dtest(command, ...mapping, 'calls.csv');
    expect([exitCode, stdout]).toEqual([code, expect.stringContaining(text)]);
    const ofRun = await dtest(command, 'latest', '--map', 'key=path');
    expect(ofRun.stderr).toContain('expected --map with a history file only');
  });

  it('is not shrunk if it is valid', async () => {
    write('right.edn', edn.split('\n').slice(0, 10).join('\n'));
    const { stderr, exitCode } = await dtest('shrink', 'right.edn');
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('right.edn is valid')]);
  });
});
