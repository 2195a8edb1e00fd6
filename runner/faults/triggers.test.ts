import { expect, it } from 'vitest';
import { isTooSoonAfterDiskFault } from './triggers.ts';

type Arguments = Parameters<typeof isTooSoonAfterDiskFault>;

const soon = { target: 'n1', earlier: 'disk', ok: 5, ms: 100, isScheduled: false };

it.each([
  ['right after a disk fault on its node', {}, true],
  ['once clients have written again', { ok: 20 }, false],
  ['if the program no longer serves', { ms: 500 }, false],
  ['on another node', { target: 'n2' }, false],
  ['after another kind of fault', { earlier: 'pause' }, false],
  ['if the user has scheduled it', { isScheduled: true }, false],
])('decides whether a kill waits %s', (_, changes, expected) => {
  const { target, earlier, ok, ms, isScheduled } = { ...soon, ...changes };
  const situation = [
    { fault: { kind: 'kill', targets: [target] } },
    { isScheduled },
    { fault: { kind: earlier, targets: ['n1'] }, timeNs: 0, ok: 0 },
    { nodeKind: 'program', recorder: { counts: { ok }, nowNs: () => ms * 1e6 } },
  ] as unknown as Arguments;
  expect(isTooSoonAfterDiskFault(...situation)).toBe(expected);
});
