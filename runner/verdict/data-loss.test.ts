import { expect, it } from 'vitest';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import { checkDataLoss } from './data-loss.ts';

type Step = Pick<OpEvent, 'process' | 'phase' | 'op' | 'key' | 'reason'>;

const write = (phase: Step['phase'], key = 1): Step => ({ process: 0, phase, op: 'write', key });
const read: Step = { process: 1, phase: 'invoke', op: 'read', key: 1 };
const gone: Step = { ...read, phase: 'fail', reason: 'data-loss' };

it.each<[string, Step[], string | undefined]>([
  ['an acknowledged write', [write('invoke'), write('ok'), read, gone], 'invalid'],
  ['an indeterminate write', [write('invoke'), write('info'), read, gone], undefined],
  ['a concurrent write', [write('invoke'), read, write('ok'), gone], undefined],
  ['a write to another key', [write('invoke', 2), write('ok', 2), read, gone], undefined],
])('judges a reported loss after %s', (_, steps, valid) => {
  const events = steps.map((step, index) => ({ ...step, index, timeNs: index, value: null }));
  expect(checkDataLoss(historyOf(events), undefined)?.valid).toBe(valid);
});
