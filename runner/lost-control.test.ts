import { expect, it } from 'vitest';
import { runScript, createStore } from './testing/scripted-cluster.ts';

function runUntil(controlLostMs: number, nemesis: string) {
  return runScript({ ...createStore(), controlLostMs }, { time: '10s', rate: 20, nemesis });
}

it('a run that keeps control of its cluster is valid', async () => {
  expect((await runUntil(Infinity, 'partition')).valid).toBe('valid');
});

it.each([
  ['without faults', 'none'],
  ['during a fault that then cannot be healed', 'partition'],
])('a run that loses control %s ends early and is unknown', async (_, nemesis) => {
  const { valid, reason, stats } = await runUntil(4000, nemesis);
  expect(valid).toBe('unknown');
  expect(reason).toContain('the watch ended');
  expect(stats.durationMs).toBeLessThan(5000);
});
