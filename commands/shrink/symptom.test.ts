import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { linearizable } from '../../checkers/linearizability/index.ts';
import { createBundledModel } from '../../checkers/models/index.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { type History, historyOf } from '../../core/history/history.ts';
import { findSymptom, hasSameSymptom, nameOtherFailure } from '../../diagnosis/evidence/symptom.ts';
import type { ShrinkWork } from './failed-run.ts';
import { shrinkFailingHistory } from './shrink-history.ts';

const checker = linearizable(createBundledModel('register'));

/** Builds a sequential history from steps such as `n1 write 5 info`. */
function parseHistory(script: string): History {
  const events = script.split('; ').flatMap((step, process) => {
    const [node, op, json = '', phase = 'ok'] = step.split(' ');
    const value: unknown = JSON.parse(json);
    return [
      { process, node, op, phase: 'invoke', value: op === 'read' ? null : value },
      { process, node, op, phase, value },
    ];
  });
  return historyOf(events.map((event, index) => ({ ...event, index, timeNs: index }) as OpEvent));
}

async function shrinkScript(script: string): Promise<{ steps: string[]; reason: string }> {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-cause-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const failing = {
    name: '',
    history: parseHistory(script),
    checker,
    signature: 'linearizable register',
  };
  const work = { budget: '200' } as ShrinkWork;
  const { operations, reason } = await shrinkFailingHistory(
    failing,
    join(directory, 'shrunk.jsonl'),
    work,
  );
  const steps = operations.map(
    ({ complete }) => `${complete?.op} ${JSON.stringify(complete?.value)} ${complete?.phase}`,
  );
  return { steps, reason };
}

it('a shrunk history keeps the timed-out overwrite before a loss', async () => {
  const { steps } = await shrinkScript(
    'n1 write 7; n1 write 1; n1 write 2 info; n1 read null; n1 write 3',
  );
  expect(steps).toContain('write 2 info');
  expect(steps).not.toContain('write 3 ok');
});

it('a shrunk dirty read keeps its failed write and its node', async () => {
  const { steps, reason } = await shrinkScript(
    'n1 write 1; n1 write 2 fail; n2 read 2; n3 read 2; n3 read null',
  );
  expect(steps).toEqual(['write 2 fail', 'read 2 ok']);
  expect(reason).toContain('dirty read on n2');
});

it('a smaller run has another cause if its anomaly, or the role of its node, differs', async () => {
  const statuses = {
    n1: { id: 'n1', role: 'leader', term: 1 },
    n2: { id: 'n2', role: 'follower', term: 1 },
    n3: { id: 'n3', role: 'follower', term: 1 },
  } as const;
  const findCauseOf = async (script: string) => {
    const history = parseHistory(script);
    const verdict = await checker.check(history, {});
    return findSymptom(history, { verdict }, [{ timeNs: 0, statuses }]);
  };
  const original = (await findCauseOf('n1 write 2 fail; n2 read 2'))!;
  const scripts = [
    'n1 write 5 fail; n3 read 5',
    'n1 write 2 fail; n1 read 2',
    'n1 write 2; n2 read null',
  ];
  const causes = await Promise.all(scripts.map(findCauseOf));
  expect(causes.map((each) => hasSameSymptom(original, each))).toEqual([true, false, false]);
});

it('on a real cluster, a lost write does not shrink into a stale read', async () => {
  const find = async (script: string) => {
    const history = parseHistory(script);
    return findSymptom(history, { verdict: await checker.check(history, {}) })!;
  };
  const lost = await find('n1 write 3; n1 write 4; n2 read 3; n1 read 3');
  const stale = await find('n1 write 3; n1 write 4; n2 read 3; n1 read 4');
  expect([lost.anomaly, stale.anomaly]).toEqual(['lost write', 'stale read']);
  expect(nameOtherFailure(lost, stale)).toBe('linearizable register: stale read');
  expect(nameOtherFailure(lost, { ...lost, node: 'n3' })).toBeNull();
  const undecided = { ...stale, anomaly: 'not linearizable' };
  expect([lost, stale].map((each) => nameOtherFailure(each, undecided))).toEqual([null, null]);
  expect([lost, stale].map((each) => nameOtherFailure(undecided, each))).toEqual([null, null]);
});
