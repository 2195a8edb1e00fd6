import { expect, it } from 'vitest';
import type { FaultWindow } from '../faults/fault-windows.ts';
import type { Circumstances } from '../findings/observation.ts';
import { createCircumstances, withoutEffect } from '../testing/circumstances.ts';
import type { IncarnationSpan } from './incarnation-spans.ts';
import { findRefusedStarts } from './refused-starts.ts';

const second = 1e9;
const exit = { code: 1, signal: null, log: '' };

/** A process that responds 0.1 s after its start, and runs until dtest stops it. */
function serves(node: string, startS: number, endS = Infinity): IncarnationSpan {
  const startNs = startS * second;
  return { node, startNs, respondedNs: startNs + 0.1 * second, endNs: endS * second };
}

function refuses(startS: number): IncarnationSpan {
  return { node: 'n2', startNs: startS * second, endNs: (startS + 0.1) * second, exit };
}

function fault(kind: string, targets: readonly string[], fromS: number, toS: number): FaultWindow {
  const [beginNs, healNs] = [fromS * second, toS * second];
  const counts = { dropped: null, impaired: null, tally: null, reportsEffect: false };
  return {
    faultId: 0,
    fault: kind,
    targets,
    beginNs,
    activeNs: beginNs,
    healNs,
    endNs: healNs + second,
    ...counts,
  };
}

const killed = [serves('n1', -1), serves('n2', -1, 5)];
const kill = fault('kill', ['n2'], 4.9, 6);
const partition = fault('partition', ['n2'], 4, 10);

it.each<[string, IncarnationSpan[], FaultWindow[], refused: number, final: number]>([
  ['after its own kill alone', [...killed, refuses(6.1), serves('n2', 7)], [kill], 0, 0],
  ['during a partition', [...killed, refuses(6.1), serves('n2', 11)], [kill, partition], 1, 0],
  [
    'until well after the partition',
    [...killed, refuses(6.1), refuses(15), serves('n2', 19)],
    [kill, partition],
    2,
    0,
  ],
  ['for good', [...killed, refuses(6.1), refuses(15)], [kill, partition], 2, 1],
  [
    'while its peer starts',
    [serves('n1', -1, 5), serves('n1', 8), serves('n2', -1, 5), refuses(6.1), serves('n2', 9)],
    [fault('restart', [], 4.9, 6)],
    1,
    0,
  ],
  [
    'in a new version',
    [...killed, refuses(6.1), serves('n2', 11)],
    [fault('upgrade', [], 4.9, 10)],
    0,
    0,
  ],
  [
    'after it had served',
    [...killed, { ...serves('n2', 6, 9), exit }, serves('n2', 11)],
    [kill, partition],
    0,
    0,
  ],
  [
    'under a fault that it must survive',
    [...killed, refuses(6.1), serves('n2', 11)],
    [fault('corrupt', ['n2'], 4.9, 8), partition],
    0,
    0,
  ],
])('judges a node that exits %s', (...[, incarnations, windows, refused, final]) => {
  const context = {
    windows,
    nemeses: new Map([['partition', { requires: { cutsLinks: true } }]]),
    system: { traits: { mustSurvive: ['corrupt'] } },
  } as unknown as Circumstances;
  const found = findRefusedStarts(incarnations, context);
  expect([found.refused.size, found.final.size]).toEqual([refused, final]);
});

const ownRefusal = [...killed, refuses(6.1)];

it.each<[string, boolean, FaultWindow[], mustSurvive?: string[]]>([
  ['a kill that hits its peer too', true, [fault('kill', ['n1', 'n2'], 4.9, 6)]],
  ['a fault of its own that did not stop it', true, [fault('disk', ['n2'], 5.5, 8)]],
  ['an impairment of its own links', true, [fault('flaky', ['n2'], 4, 8)]],
  ['a partition that begins as it ends', true, [fault('partition', ['n1'], 6.1 + 0.1, 8)]],
  ['a partition that begins later', false, [fault('partition', ['n1'], 6.3, 8)]],
  ['a partition that was over before', false, [fault('partition', ['n1'], 1, 5)]],
  ['a partition that was not injected', false, [withoutEffect(partition)]],
  ['a fault that only its peer must survive', true, [fault('disk', ['n1'], 5.5, 8)], ['disk']],
  [
    'a partition, after a fault that it must survive',
    true,
    [fault('disk', ['n2'], 1, 2), partition],
    ['disk'],
  ],
])('a start that fails under %s is a refusal: %s', (_, expected, faults, mustSurvive = []) => {
  const { refused } = findRefusedStarts(ownRefusal, createCircumstances({ faults, mustSurvive }));
  expect(refused.size).toBe(Number(expected));
});
