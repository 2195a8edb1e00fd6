import { expect, it } from 'vitest';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import { parseWindow } from '../testing/circumstances.ts';
import { nemeses } from '../testing/finished-run.ts';
import { createRiskCounter } from './writes-at-risk.ts';

const write = { process: 0, op: 'write', key: 0, value: 1, phase: 'ok' } as const;
const others: readonly Partial<OpEvent>[] = [
  { op: 'read' },
  { phase: 'info' },
  { stage: 'baseline' },
];

/** One write is acknowledged in each second from 1 to 20. */
const history = historyOf(
  Array.from({ length: 20 }, (_, at) =>
    [{}, ...others].map((each) => ({ ...write, ...each, timeNs: (at + 1) * 1e9 })),
  )
    .flat()
    .map((event, index) => ({ ...event, index })),
);

it.each<[string, number, string[], isSimulated?: boolean]>([
  ['a power loss', 10, ['power n1 10']],
  ['a second power loss', 6, ['power n1 4', 'power n1 10']],
  ['a power loss after that of another node', 10, ['power n2 4', 'power n1 10']],
  ['a power loss after a kill', 10, ['kill n1 4', 'power n1 10']],
  ['a second wipe', 10, ['wipe n1 4', 'wipe n1 10']],
  ['a failing disk, until it is healed', 12, ['disk n1 10']],
  ['a simulated power loss, until it is healed', 12, ['power n1 4', 'power n1 10'], true],
])('%s puts %i writes at risk', (_, expected, faults, isSimulated = false) => {
  const windows = faults.map((text) => parseWindow(text));
  expect(createRiskCounter(history, windows, { nemeses, isSimulated })(windows.slice(-1))).toBe(
    expected,
  );
});
