import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { JsonObject } from '../../../core/json.ts';
import { listBugs } from '../../../diagnosis/bugs/run-bugs.ts';
import { getFailureSignature } from '../../../diagnosis/findings.ts';
import { readResults } from './read-results.ts';
import { readTest } from './read-test.ts';
import { isFollowed } from '../../../diagnosis/bugs/matching.ts';

const released = '../../../cli/testing/released/store/register-raft/2026-12-18T15-14-25.915';

/** Copies a failed run of dtest 0.1.0, and replaces fields in one of its files. */
function copyRun(file: string, change: (saved: JsonObject) => object): string {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-readers-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  cpSync(join(import.meta.dirname, released), directory, { recursive: true });
  const saved = JSON.parse(readFileSync(join(directory, file), 'utf8')) as JsonObject;
  writeFileSync(join(directory, file), JSON.stringify({ ...saved, ...change(saved) }));
  return directory;
}

const readChanged = (fields: object) => readResults(copyRun('results.json', () => fields));

it("a test of format 1 has today's words", async () => {
  const directory = copyRun('test.json', ({ plan }) => ({
    command: 'dtest run set --world there --stale-reads convict --system there',
    hasRecoveryCheck: true,
    plan: {
      ...(plan as JsonObject),
      world: 'there',
      revision: 4,
      checkerOptions: { staleReads: 'convict', init: 'convict' },
    },
  }));
  const test = await readTest(directory);
  expect(test).toMatchObject({
    schema: 2,
    command: 'dtest run set --world existing --stale-reads forbid --system there',
    plan: { world: 'existing', checkerOptions: { staleReads: 'forbid', init: 'convict' } },
  });
  expect(JSON.stringify(test)).not.toMatch(/revision|hasRecoveryCheck/u);
});

it('results of format 1 have the effective faults and the obligations', async () => {
  const kill = { fault: 'kill', injected: 3, failed: 0, effects: {} };
  const results = await readChanged({
    faults: [{ ...kill, bit: 2 }],
    exercised: {
      failovers: 0,
      restarts: 0,
      expectedExits: 0,
      operations: {},
      nodes: {},
      idleNodes: [],
      notTried: ['a failover'],
    },
  });
  expect(results?.faults).toEqual([{ ...kill, effective: 2 }]);
  expect(results?.exercised?.obligations).toMatchObject([{ name: 'a failover', exercised: 0 }]);
});

it('the facts that only a summary had are details', async () => {
  const summary = '7 was lost (lost: 2, stale: 1) (guarantee checked: no lost writes)';
  const details = { lost: [7, 8], staleReads: 'convict' };
  const results = await readChanged({
    verdict: { checker: 'set-full', valid: 'invalid', summary, details },
  });
  expect(results?.verdict.details).toMatchObject({
    guarantee: 'no lost writes',
    staleReads: 'forbid',
  });
  expect(getFailureSignature(results!.verdict)).toBe('set-full: lost');
});

it('an aborted run is never valid', async () => {
  const reason = 'dtest itself was killed before the end; its history is valid';
  expect(await readChanged({ valid: 'valid', reason })).toBeUndefined();
  expect(await readChanged({ reason })).toMatchObject({ valid: 'invalid', isAborted: true });
});

it("the bugs of a run of 0.4.0 keep their numbers, and have today's identities", async () => {
  const summary = 'broken (a seat is sold twice)';
  const seen = { summary, atNs: 1 };
  const link = { kind: 'no-fault' };
  const rule = { kind: 'anomaly', checker: 'seats', anomaly: 'x', signature: 'seats: broken' };
  const results = await readChanged({
    verdict: { checker: 'seats', valid: 'invalid', summary, details: { isCustom: true } },
    findings: [{ kind: 'anomaly', status: 'violation', cause: 'seats: broken', summary }],
    causes: [
      { violation: { ...rule, ...seen }, link },
      { violation: { kind: 'two-leaders', signature: 'two leaders', ...seen }, link },
    ],
  });
  const failures = listBugs(results!).map(({ identity }) => identity.failure);
  expect(failures).toEqual([`seats: ${summary}`, 'wrong result']);
  // A replay lists the second only as a consequence of the first.
  const [first, second] = listBugs(results!);
  expect(isFollowed(second!, { ...first!, consequences: ['two leaders'] })).toBe(true);
  expect(isFollowed(second!, first!)).toBe(false);
});

it('results of a later format are refused', async () => {
  await expect(readChanged({ schema: 4 })).rejects.toThrow(/results\.json.*a newer dtest/u);
});

it.each([
  [{ valid: 'fine' }, '`valid` in .* to be "valid", "invalid" or "unknown", got "fine"'],
  [{ faults: null }, '`faults` in .* to be an array, got null'],
  [{ faults: [{ fault: 'kill' }] }, '`faults\\[0\\].injected` in .* to be a number, got nothing'],
  [{ stats: undefined }, '`stats` in .*results.json to be an object, got nothing'],
  [{ causes: [{}] }, '`causes\\[0\\].violation` in .* to be an object, got nothing'],
  [
    { schema: 2, faults: [], exercised: undefined, thresholds: {} },
    '`thresholds` in .* to be an array',
  ],
])('the error for results with %j names the field', async (fields, message) => {
  await expect(readChanged(fields)).rejects.toThrow(new RegExp(message, 'u'));
});

it.each([
  [{ nodes: '3' }, '`plan.nodes` in .*test.json to be a number, got "3"'],
  [{ world: 'moon' }, '`plan.world` in .* got "moon"'],
  [{ settings: undefined }, '`plan.settings` in .* got nothing'],
])('the error for a plan with %j names the field', async (fields, message) => {
  const directory = copyRun('test.json', ({ plan }) => ({
    plan: { ...(plan as JsonObject), ...fields },
  }));
  await expect(readTest(directory)).rejects.toThrow(new RegExp(message, 'u'));
});
