import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, it } from 'vitest';
import { watchTimeBudget } from './time-budget.ts';

it('gives up on every thread that hangs, but later on one that gets no CPU time', async () => {
  const programs = {
    blocked: 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)',
    busy: 'for (;;);',
    idle: 'setInterval(() => {}, 1e6)',
  };
  await using stack = new AsyncDisposableStack();
  const threads = await Promise.all(
    Object.entries(programs).map(async ([name, code]) => {
      const worker = new Worker(`require('worker_threads').parentPort.postMessage(0); ${code}`, {
        eval: true,
      });
      stack.use(worker);
      await once(worker, 'message');
      return { name, worker };
    }),
  );
  const order: string[] = [];
  await Promise.all(
    threads.map(async ({ name, worker }) => {
      await new Promise<void>((resolve) => void watchTimeBudget(worker, 50, resolve));
      order.push(name);
      await worker.terminate();
    }),
  );
  expect(order.indexOf('blocked')).toBeGreaterThan(order.indexOf('idle'));
});
