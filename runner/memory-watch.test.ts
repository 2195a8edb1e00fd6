import { expect, test } from 'vitest';
import { type Script, createStore, runScript } from './testing/scripted-cluster.ts';

const options = { workload: 'rw', nemesis: 'none', time: '8h', fullRun: true };
const note = /the workload ended early, at [\d.]+ s, because a longer run would not fit in memory/;

/** The heap is full at the third look. */
function fillHeap(): Pick<Script, 'isHeapFull'> {
  let looks = 0;
  return { isHeapFull: () => ++looks >= 3 };
}

test('a run whose heap fills up ends its workload, reads the keys back, and says so', async () => {
  const run = await runScript({ ...createStore(), ...fillHeap() }, options);
  expect(run.valid).toBe('valid');
  expect(run.reason).toMatch(note);
  expect(run.stats.durationMs).toBeLessThan(60_000);
  expect(run.operations.some(({ stage }) => stage === 'recovery')).toBe(true);
});

test('a violation before the heap was full is found', async () => {
  const store = createStore();
  let reads = 0;
  const respond: Script['respond'] = (node, op, scene) =>
    op.op === 'read' && ++reads === 50
      ? { phase: 'ok', value: -7 }
      : store.respond(node, op, scene);
  const run = await runScript({ respond, ...fillHeap() }, options);
  expect(run.valid).toBe('invalid');
  expect(run.warnings?.map(({ summary }) => summary)).toContainEqual(expect.stringMatching(note));
});

test('a run that ended before its faults is not valid', async () => {
  const faulty = { ...options, nemesis: 'partition', time: '10m' };
  const run = await runScript({ ...createStore(), isHeapFull: () => true }, faulty);
  expect(run.valid).toBe('unknown');
  expect(run.reason).toMatch(note);
});
