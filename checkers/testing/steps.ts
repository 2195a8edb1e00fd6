import type { OpEvent } from '../../core/history/event.ts';
import { type History, historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';

/** One operation, which completes before the next is invoked. */
export interface Step extends Pick<OpEvent, 'op' | 'key' | 'value' | 'stage' | 'node'> {
  readonly phase?: 'ok' | 'fail' | 'info';
  readonly afterMs?: number;
}

export const read = (value: Json): Step => ({ op: 'read', value });

/** A read of the recovery phase. */
export const final = (value: Json, afterMs = 100): Step => ({
  ...read(value),
  stage: 'recovery',
  afterMs,
});

/** Creates a history in which each step has a process of its own. */
export function createHistory(steps: readonly Step[]): History {
  let timeNs = 0;
  const events = steps.flatMap(
    ({ phase = 'ok', afterMs = 1, value, ...rest }, process): OpEvent[] => {
      timeNs += afterMs * 1e6;
      const common = { ...rest, process, timeNs };
      return [
        {
          ...common,
          index: 2 * process,
          phase: 'invoke',
          value: rest.op === 'read' ? null : value,
        },
        { ...common, index: 2 * process + 1, phase, value },
      ];
    },
  );
  return historyOf(events);
}
