import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import type { Execution } from '../../runner/execution.ts';
import { calmPlan, emptyExecution } from '../../runner/testing/finished-run.ts';
import { checkRun } from '../shared/runs/saved-run.ts';

const read = { timeNs: 0, process: 0, op: 'read', key: 0, value: null };
const events: readonly OpEvent[] = [
  { ...read, index: 0, phase: 'invoke' },
  { ...read, index: 1, phase: 'ok' },
];

let path = '';
beforeEach(() => {
  path = mkdtempSync(join(tmpdir(), 'dtest-logs-'));
});
afterEach(() => {
  rmSync(path, { recursive: true });
});

function evaluate(more: Partial<Plan> = {}, seen: Partial<Execution> = {}): Promise<Results> {
  const directory = { path, name: 'register-raft', timestamp: 'now' };
  const execution = { ...emptyExecution, history: historyOf(events), ...seen };
  return checkRun({ ...calmPlan, ...more }, execution, { directory });
}

function log(node: string, text: string): void {
  mkdirSync(join(path, 'nodes', node), { recursive: true });
  writeFileSync(join(path, 'nodes', node, 'node.log'), text);
}

describe('node logs', () => {
  it('make a run invalid although its history is valid', async () => {
    log('n1', 'serving\n');
    log('n2', 'serving\npanic: runtime error: index out of range\n');
    expect(await evaluate()).toMatchObject({
      valid: 'invalid',
      exitCode: 1,
      reason:
        'node n2 logged a panic in line 2 of node.log: panic: runtime error: index out of range (panic: 1)',
    });
  });

  it.each([
    ['retrying: AssertionError: not the leader', [], 'valid'],
    ['checksum mismatch; requesting it again', [], 'valid'],
    ['retrying: AssertionError: not the leader', ['n1'], 'invalid'],
    ['WARNING: DATA RACE', [], 'invalid'],
    ["kv: log.c:7: append: Assertion `term > 0' failed.", [], 'invalid'],
    [
      'Traceback (most recent call last):\n  File "kv.py", line 9, in <module>\nAssertionError',
      [],
      'invalid',
    ],
    [
      'Exception in thread Thread-1:\nTraceback (most recent call last):\n  File "kv.py", line 9, in serve\nKeyError: 7',
      [],
      'unknown',
    ],
  ])('with %j, if %j went down, are %s', async (text, wentDown, expected) => {
    log('n1', `${text}\n`);
    const { valid, warnings = [] } = await evaluate({}, { crashes: [], wentDown });
    expect([valid, warnings.length]).toEqual([expected, expected === 'valid' ? 1 : 0]);
  });

  describe('with a runtime error that the process survived', () => {
    const inGo = ['http: panic serving 10.0.0.1:4711: runtime error: slice bounds out of range'];
    const inPython = [
      'Exception in thread Thread-1:',
      'Traceback (most recent call last):',
      '  File "kv.py", line 9, in serve',
      'KeyError: 7',
    ];
    const incarnations = [
      { node: 'n1', startNs: 0, endNs: 5e9 },
      { node: 'n1', startNs: 6e9, endNs: Infinity },
    ];

    it.each([
      ['invalid', 'that process', inGo, { node: 'n1', atNs: 5e9 }],
      ['invalid', 'that process', inPython, { node: 'n1', atNs: 5e9 }],
      ['unknown', 'a later process', inGo, { node: 'n1', atNs: 9e9 }],
      ['unknown', 'another node', inGo, { node: 'n2', atNs: 5e9 }],
    ])('are %s if %s stopped serving after a disk error', async (expected, _, lines, where) => {
      const labeled = lines.map((line) => `2.000000 | ${line}\n`).join('');
      log('n1', `0.000000 | [dtest] started\n${labeled}6.000000 | [dtest] started\n`);
      const seen = {
        kind: 'outage',
        form: 'after-disk-error',
        responses: 'errors',
        wasRestarted: true,
        failedCall: 'a sync failed',
      } as const;
      const outages = [{ seen, ...where, signature: 'a stall', summary: 'a stall' }];
      const { valid, reason } = await evaluate(
        { hasOpaqueNodes: true },
        { crashes: [], incarnations, outages },
      );
      expect(valid).toBe(expected);
      expect(reason).toContain(lines.at(-1));
    });
  });

  it('violate a pattern of the user', async () => {
    log('n1', 'term 7 went back\n');
    const { reason } = await evaluate({ logViolations: ['term \\d+ went'] }, { crashes: [] });
    expect(reason).toContain('in line 1 of node.log: term 7 went back');
  });

  it('report nothing if no node failed', async () => {
    log('n1', 'serving\nelection failed, error: timeout\n');
    const { valid, verdict } = await evaluate();
    expect(valid).toBe('valid');
    expect(verdict.parts?.map(({ checker }) => checker)).toEqual([
      'linearizable',
      'log-patterns',
      'vacuity',
    ]);
  });

  it('are not checked if there are none', async () => {
    const { verdict } = await evaluate();
    expect(verdict.parts?.map(({ checker }) => checker)).toEqual(['linearizable', 'vacuity']);
  });

  it('of simulated nodes are not checked, since invariants cover them', async () => {
    log('n1', 'panic: so it is called\n');
    expect((await evaluate({ world: 'sim' })).valid).toBe('valid');
  });
});
