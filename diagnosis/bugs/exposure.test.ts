import { expect, it } from 'vitest';
import {
  findRecordedExposure,
  readRecords,
} from '../../commands/shared/explain/testing/recorded-story.ts';
import type { CauseViolation } from '../../core/verdict/cause.ts';
import { findLoggedLines, listClassesBefore, listLinesOf } from './exposure.ts';

function formatFault(name: string, second: number, variant = 'one', seen: object = {}): string {
  return [
    `${second}.0 - fault f${second} ${name} begins: it | ${JSON.stringify({ variant, targets: ['n1'] })}`,
    `${second}.0 - fault f${second} ${name} is active: it`,
    `${second}.5 - fault f${second} ${name} is healed: it | ${JSON.stringify({ seen })}`,
  ].join('\n');
}

const started = '0.0 n1 start - started';
const failedCall = '2.0 n1 machine - injected error: write to /log failed with ENOSPC';
const ambush = (...actions: readonly string[]): string =>
  formatFault('ambush', 1, 'isolate', {
    steps: actions.map((action, at) => ({ afterMs: 100 * at, node: 'n1', action, step: action })),
  });

it.each<[string, Record<string, number>, string[]]>([
  ['two pauses', { 'cut-or-pause': 1e9 }, [formatFault('pause', 1), formatFault('pause', 2)]],
  ['a power loss of real nodes', { restart: 1e9, 'lost-writes': 1e9 }, [formatFault('power', 1)]],
  [
    'a custom fault that has started a node',
    { restart: 1e9 },
    [formatFault('unlisted', 1, 'one', { running: ['n1'] })],
  ],
  [
    'a power loss that has damaged no file',
    { restart: 2e9 },
    [started, formatFault('power', 1), '2.0 n1 power - lost power'],
  ],
  [
    'a pause and a failed call of a program',
    { 'cut-or-pause': 1e9, 'lost-writes': 2e9 },
    [started, formatFault('pause', 1), failedCall],
  ],
  [
    'an ambush that has cut a node off',
    { 'cut-or-pause': 1.2e9 },
    [ambush('kill', 'power', 'isolate')],
  ],
  ['an ambush that has waited in vain', {}, [ambush()]],
])('%s expose a run to %j', async (_, expected, lines) => {
  expect(findRecordedExposure(await readRecords(`${lines.join('\n')}\n`))).toEqual(expected);
});

it('a class counts from the instant at which it first occurred', () => {
  const classesAt = (atNs?: number) => listClassesBefore({ sinceNs: { restart: 5 } }, atNs);
  expect([classesAt(4), classesAt(5), classesAt()]).toEqual([[], ['restart'], ['restart']]);
});

it('a watched line has the earliest time of any node, unless a line has none', () => {
  const logs = [
    { node: 'n1', file: 'node.log', lines: ['7 gap', '3 stall'] },
    { node: 'n2', file: 'node.log', lines: ['5 gap', 'stall', '1 other'] },
  ];
  const lines = findLoggedLines(
    ['gap', 'stall', 'absent'],
    logs,
    (line) => parseInt(line) || undefined,
  );
  expect(lines).toStrictEqual([{ text: 'gap', atNs: 5 }, { text: 'stall' }]);
});

it.each([
  ['anomaly', ['untimed', 'before']],
  ['crash', ['untimed', 'before', 'after']],
])('the lines that count for a violation of the kind %s are %j', (kind, expected) => {
  const lines = [
    { text: 'untimed' },
    { text: 'before', atNs: 2000 },
    { text: 'after', atNs: 2001 },
  ];
  expect(listLinesOf(lines, { kind, atNs: 1000 } as CauseViolation)).toEqual(expected);
});
