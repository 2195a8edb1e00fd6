import { expect, it } from 'vitest';
import type { OpEvent } from '../core/event.ts';
import { historyOf } from '../core/history.ts';
import type { Json } from '../core/json.ts';
import { convergentCounter } from './convergent-counter.ts';

/** One operation, which completes before the next is invoked. */
interface Step extends Pick<OpEvent, 'op' | 'value' | 'stage' | 'node'> {
  readonly phase?: 'ok' | 'fail' | 'info';
  readonly afterMs?: number;
}

const add = (value: Json, phase: Step['phase'] = 'ok'): Step => ({ op: 'add', value, phase });
const read = (value: Json): Step => ({ op: 'read', value });
const final = (node: string, value: Json, afterMs = 100): Step => ({
  ...read(value),
  node,
  stage: 'recovery',
  afterMs,
});

function createEvents(steps: readonly Step[]): OpEvent[] {
  let timeNs = 0;
  return steps.flatMap(({ phase = 'ok', afterMs = 1, value, ...rest }, process) => {
    timeNs += afterMs * 1e6;
    const common = { ...rest, process, timeNs };
    return [
      { ...common, index: 2 * process, phase: 'invoke', value: rest.op === 'read' ? null : value },
      { ...common, index: 2 * process + 1, phase, value },
    ];
  });
}

it.each([
  ['stale reads', 'valid', [add(1), add(1), read(null), read(1), final('n1', 2), final('n2', 2)]],
  ['a stale read of a decrement', 'valid', [add(5), add(-2), read(-2), final('n1', 3)]],
  ['an indeterminate update that counts', 'valid', [add(1), add(1, 'info'), final('n1', 2)]],
  ['an indeterminate update that does not', 'valid', [add(1), add(1, 'info'), final('n1', 1)]],
  ['replicas that agree before the deadline', 'valid', [add(1), final('n1', 1, 1)]],
  ['a lost update', 'invalid', [add(1), add(1), final('n1', 2), final('n2', 1)]],
  ['an update that counts twice', 'invalid', [add(1), final('n1', 2, 1)]],
  ['a failed update that counts', 'invalid', [add(1), add(1, 'fail'), final('n1', 2)]],
  ['a read from the future', 'invalid', [read(1), add(1), final('n1', 1)]],
  ['a read of a string', 'invalid', [add(1), read('1'), final('n1', 1)]],
  ['diverged replicas', 'invalid', [add(1), add(1, 'info'), final('n1', 1), final('n2', 2)]],
  ['a replica that lags before the deadline', 'unknown', [add(1), final('n1', 0, 99)]],
  ['no final read', 'unknown', [add(1), read(1)]],
  ['an amount that is not a number', 'unknown', [add('1'), final('n1', 1)]],
])('a convergent counter with %s is %s', async (_, expected, steps) => {
  const checker = convergentCounter({ init: 0, settleMs: 100 });
  const { valid, summary } = await checker.check(historyOf(createEvents(steps)));
  expect(valid, summary).toBe(expected);
});
