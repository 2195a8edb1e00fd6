import { expect, it } from 'vitest';
import type { RunFinding } from '../../core/verdict/finding.ts';
import { emptyExecution } from '../testing/finished-run.ts';
import { applySimulatorLimits } from './simulator-limits.ts';

const crash: RunFinding = {
  kind: 'crash',
  node: 'n2',
  cause: 'a node crashed',
  summary: 'n2 exited with code 1',
  status: 'violation',
};

it.each([
  ['unknown', 'unknown'],
  ['valid', undefined],
] as const)(
  'if the baseline is %s, the gap of another node changes the verdict on a crash to %s',
  (valid, expected) => {
    const baseline = { checker: 'baseline', valid, summary: '' };
    const facts = { simulatorGaps: { n1: ['the system call inotify_init1'] } };
    const execution = { ...emptyExecution, baseline, facts };
    const limited = applySimulatorLimits({ execution, historyVerdict: baseline }, [crash]);
    expect(limited?.valid).toBe(expected);
  },
);
