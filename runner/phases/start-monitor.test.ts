import { expect, it } from 'vitest';
import { nodeAt } from '../../systems/custom/testing/odd-server.ts';
import { createSimulation } from '../../worlds/simulator/virtual-time.ts';
import { monitorStart } from './start-monitor.ts';

it('a slow start shows its problem and the last log lines of the suspects, until it is over', async () => {
  const time = createSimulation();
  const { clock } = time;
  const logs = (): Promise<string> => Promise.resolve('a\nb\nc\nd\n\n');
  const nodes = ['n1', 'n2'].map((id) => ({ ...nodeAt(1), id, logs }));
  const notes: string[] = [];
  await time.run(async () => {
    const monitor = monitorStart(nodes, clock, (line) => notes.push(line));
    monitor.update('n2: GET /health: 503', ['n2']);
    await clock.sleep(6000);
    monitor[Symbol.dispose]();
    await clock.sleep(60_000);
  });
  expect(notes).toEqual([
    'still starting after 5 s: n2: GET /health: 503',
    '  n2 | b',
    '  n2 | c',
    '  n2 | d',
  ]);
});
