import { describe, expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import { explain } from '../../reports/explanation/explain.ts';
import { formatExplanation } from '../../reports/explanation/text.ts';
import { overrideProtocol } from '../../runner/testing/changed-systems.ts';
import { simulateChanged } from '../testing/plans.ts';

function resultsWith(override: Parameters<typeof overrideProtocol>[0]) {
  const choices = { nodes: 3, rate: 20, time: '1s', nemesis: 'none', seed: 1 };
  return simulateChanged(overrideProtocol(override), choices);
}

describe('a simulated run is invalid, rather than an internal error,', () => {
  it.each(['message', 'request'])('if a node throws at a %s', async (kind) => {
    const { valid, reason, verdict } = await resultsWith((raft) => ({
      step(state, input, nowMs) {
        if (input.kind === kind) throw new RangeError('no such entry');
        return raft.step(state, input, nowMs);
      },
    }));
    expect(valid).toBe('invalid');
    expect(reason).toMatch(/^n\d threw RangeError: no such entry$/u);
    const explanation = explain({ history: historyOf([]), results: { verdict } });
    expect(formatExplanation(explanation)).toMatch(
      /threw at the input\s[^]*false-start\.test\.ts/u,
    );
  });

  it('if several nodes lead before the start', async () => {
    const { valid, reason } = await resultsWith((raft) => ({
      status: (state) => ({
        ...raft.status(state),
        role: 'leader',
        leader: (state as { self: string }).self,
      }),
    }));
    expect(valid).toBe('invalid');
    expect(reason).toMatch(/n1: leader.*n2: leader/u);
  });
});
