import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { ClusterEvent, Pod } from './resources.ts';
import { type SchedulingWatch, watchScheduling } from './scheduling.ts';

const full = '0/3 nodes are available: 3 Insufficient memory.';
const metadata = { name: 'db-0', uid: 'first' };

function createPod(message?: string, status: object = {}): Pod {
  const unschedulable = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message };
  const conditions = message === undefined ? [] : [unschedulable];
  return { metadata, status: { conditions, ...status } } as unknown as Pod;
}

function createEvent(reason: string, uid = metadata.uid): ClusterEvent {
  return { reason, involvedObject: { kind: 'Pod', name: 'db-0', uid } } as ClusterEvent;
}

let problems: string[];
let watch: SchedulingWatch;
beforeEach(() => {
  vi.useFakeTimers();
  problems = [];
  watch = watchScheduling((problem) => problems.push(problem));
});
afterEach(() => {
  vi.useRealTimers();
});

it('reports a pod 30 s after it first became unschedulable, with the latest reason', () => {
  watch.observePod(createPod('0/3 nodes are available: 3 Insufficient cpu.'), false);
  watch.observeEvent(createEvent('NotTriggerScaleUp'));
  watch.observeEvent(createEvent('TriggeredScaleUp', 'an earlier pod of that name'));
  vi.advanceTimersByTime(29_999);
  watch.observePod(createPod(full), false);
  expect(problems).toEqual([]);
  vi.advanceTimersByTime(1);
  expect(problems).toEqual([expect.stringContaining(`pod/db-0 cannot be scheduled: ${full}`)]);
});

it.each(['TriggeredScaleUp', 'Nominated'])('keeps waiting after the event %s', (reason) => {
  watch.observePod(createPod(full), false);
  watch.observeEvent(createEvent(reason));
  watch.observePod(createPod(full), false);
  vi.runAllTimers();
  expect(problems).toEqual([]);
});

it.each([
  ['is scheduled', createPod(), false],
  ['is deleted', createPod(full), true],
  ['preempts another', createPod(full, { nominatedNodeName: 'a' }), false],
  ['waits for a volume', createPod('pod has unbound immediate PersistentVolumeClaims.'), false],
])('does not report a pod that then %s', (_, pod, isDeleted) => {
  watch.observePod(createPod(full), false);
  watch.observePod(pod, isDeleted);
  vi.runAllTimers();
  expect(problems).toEqual([]);
});
