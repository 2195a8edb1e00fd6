import { expect, it } from 'vitest';
import { chord } from './chord.ts';
import type { ChordState } from './state.ts';

const nodes = ['n1', 'n2', 'n3'];

/** Restarts all nodes, `gapMs` apart, and returns their standings 15 s later. */
function restartInTurn(gapMs: number) {
  const states = new Map<string, ChordState>();
  const step = (node: string, input: Parameters<typeof chord.step>[1], nowMs: number): void => {
    const state = states.get(node);
    if (state === undefined) return;
    for (const effect of chord.step(state, input, nowMs)) {
      if (effect.kind !== 'send') continue;
      step(effect.to, { kind: 'message', from: node, message: effect.message }, nowMs);
    }
  };
  const settings = { stabilizeMs: '100', resendMs: '200' };
  for (let nowMs = 0; nowMs < 15_000; nowMs += 10) {
    for (const [at, self] of nodes.entries()) {
      if (nowMs === at * gapMs) {
        states.set(
          self,
          chord.init({ self, nodes, isFirstLife: false, seed: at, nowMs, settings }),
        );
      }
      step(self, { kind: 'tick' }, nowMs);
    }
  }
  return [...states.values()].map((state) => chord.standing(state));
}

it.each([0, 100, 180, 380, 980])('nodes that all restart %i ms apart form a ring', (gapMs) => {
  expect(restartInTurn(gapMs)).toEqual(['settled', 'settled', 'settled']);
});

it('a single node that restarts forms a ring, and then waits for a later time', () => {
  const options = { self: 'n1', nodes: ['n1'], seed: 1, nowMs: 0, settings: {} };
  const state = chord.init({ ...options, isFirstLife: false });
  for (let nowMs = 0; nowMs <= 15_000; nowMs += 100) chord.step(state, { kind: 'tick' }, nowMs);
  expect(chord.standing(state)).toBe('settled');
  expect(chord.wakeAt(state)).toBeGreaterThan(15_000);
});
