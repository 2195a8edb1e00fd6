import { expect, it } from 'vitest';
import { rngOf } from '../../../../core/math/rng.ts';
import { createSimulation } from '../../virtual-time.ts';
import { Backlog } from './backlog.ts';
import type { Flow } from './ip.ts';

/** Two peers send a packet every 100 ms, before and after the release. Returns the order of arrival. */
async function deliver(seed: number, isFlushed = false): Promise<string> {
  const time = createSimulation();
  const backlog = new Backlog(time);
  const createFlow = (node: string | null) => ({ from: { node } }) as Flow;
  const peers = { abcd: createFlow('n2'), ABCD: createFlow('n3') };
  let arrived = '';
  await time.run(async () => {
    backlog.hold(() => true);
    for (let step = 0; step < 4; step++) {
      expect(arrived).toBe('');
      if (step === 3) backlog.release(100, rngOf(seed));
      else backlog.receive(createFlow(null), () => (arrived += String(step)));
      for (const [letters, flow] of Object.entries(peers))
        backlog.receive(flow, () => (arrived += letters[step]!));
      await time.clock.sleep(100);
    }
    if (isFlushed) backlog.flush();
    await time.clock.sleep(1000);
  });
  return arrived;
}

it('each connection keeps its order, connections interleave, and the newest client is first', async () => {
  const orders = new Set();
  for (let seed = 0; seed < 30; seed++) {
    const arrived = await deliver(seed, seed % 3 === 0);
    const parts = [/[^a-d]/g, /[^A-D]/g, /\D/g].map((others) => arrived.replaceAll(others, ''));
    expect(parts).toEqual(['abcd', 'ABCD', '210']);
    orders.add(arrived.replaceAll(/\d/g, ''));
  }
  expect(orders.size).toBeGreaterThan(4);
});
