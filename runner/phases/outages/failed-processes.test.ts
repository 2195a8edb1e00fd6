import { expect, it } from 'vitest';
import type { Node } from '../../../core/cluster/cluster.ts';
import { IncarnationStart } from '../../../core/cluster/incarnation-start.ts';
import { createTraits } from '../../../core/system/defaults.ts';
import { createSimulatedWorld } from '../../../worlds/simulator/world.ts';
import { createRecorder, noSink } from '../../recorder.ts';
import type { RunContext } from '../../run-context.ts';
import { restartFailedProcesses } from './failed-processes.ts';
import { whileStopped } from './late-faults.ts';

it('restarts a process that refuses connections, unless a check has stopped it', async () => {
  const { time } = createSimulatedWorld();
  const { clock } = time;
  const start = new IncarnationStart('first', () => 0);
  start.recordFailedCall('fsync of /data/log failed with EIO');
  const done = (): Promise<void> => Promise.resolve();
  const node = { id: 'n1', getStart: () => start, kill: done, start: done } as unknown as Node;
  const context = {
    test: {
      plan: { faults: [], timeoutMs: 500 },
      system: { driver: { reportsLeader: true }, traits: createTraits() },
      clock,
    },
    recorder: createRecorder(noSink, clock, () => undefined),
    cluster: { nodes: [node] },
    workers: { nodes: ['n1'] },
    observer: { ask: () => Promise.reject(new Error('connection refused')) },
  } as unknown as RunContext;
  const restart = () =>
    restartFailedProcesses(context, { isOver: false, failedUpdateNs: new Map() });

  await time.run(async () => {
    expect(await whileStopped(context, { node, why: 'for a check' }, restart)).toEqual([]);
    expect(await restart()).toMatchObject([{ node: 'n1', seen: { responses: 'errors' } }]);
  });
});
