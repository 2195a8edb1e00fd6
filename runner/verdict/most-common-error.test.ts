import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import { findMostCommonError } from './most-common-error.ts';

function failed(op: string, ...errors: readonly string[]): HistoryEvent[] {
  return errors.map((error, index) => ({
    index,
    timeNs: index,
    process: 0,
    op,
    value: null,
    phase: 'fail',
    reason: 'refused',
    error,
  }));
}

it('is the most frequent error, ignoring the numbers in it', () => {
  const errors = ['no leader', 'port 81 refused', 'port 7 refused', 'no quorum'];
  const history = historyOf([
    ...failed('write', ...errors),
    ...failed('read', 'late', 'late', 'late'),
  ]);
  expect(findMostCommonError(history, new Set(['write']))).toBe('port 81 refused');
  expect(findMostCommonError(history, new Set(['write', 'read']))).toBe('late');
  expect(findMostCommonError(history, new Set(['cas']))).toBeNull();
});
