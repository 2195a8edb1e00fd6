import type { OpEvent } from '../../core/history/event.ts';
import { coarseClockRatio } from '../event-times.ts';
import { createFloat64Column } from './column.ts';

/** The call and return times of a history's transactions. */
export interface TransactionTimes {
  readonly callNs: Float64Array;
  readonly returnNs: Float64Array;
  /** Whether the timestamps are usable. If not, the columns hold event indexes. */
  readonly timed: boolean;
}

export interface TimeRecorder {
  /** Records the call of the next transaction. */
  call(event: OpEvent): void;
  /** Records the return of a committed transaction. */
  done(transaction: number, event: OpEvent): void;
  finish(): TransactionTimes;
}

/** Creates a recorder of the call and return times of transactions. */
export function createTimeRecorder(): TimeRecorder {
  const times = { callNs: createFloat64Column(), returnNs: createFloat64Column() };
  const numbers = { callNs: createFloat64Column(), returnNs: createFloat64Column() };
  let isTimed = false;
  let committed = 0;
  let instantaneous = 0;
  return {
    call({ index, timeNs }) {
      isTimed ||= timeNs !== index;
      for (const column of [times.callNs, times.returnNs]) column.push(timeNs);
      for (const column of [numbers.callNs, numbers.returnNs]) column.push(index);
    },
    done(transaction, { index, timeNs }) {
      committed++;
      if (times.callNs.at(transaction) === timeNs) instantaneous++;
      times.returnNs.set(transaction, timeNs);
      numbers.returnNs.set(transaction, index);
    },
    finish() {
      const timed =
        isTimed && (instantaneous === 0 || instantaneous < coarseClockRatio * committed);
      const { callNs, returnNs } = timed ? times : numbers;
      return { callNs: callNs.values(), returnNs: returnNs.values(), timed };
    },
  };
}
