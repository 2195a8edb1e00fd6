// Each rule that links a violation to a fault, with a near miss that must not be linked.
import { describe, expect, it } from 'vitest';
import {
  type Lines,
  ambush,
  crash,
  defineLinkCases,
  exit,
  explain,
  failCall,
  fault,
  fullDisk,
  isolate,
  kill,
  leaders,
  outage,
  read,
  report,
  simulated,
  start,
  write,
  writes,
} from '../testing/timelines.ts';

describe('a stale read on another node', () => {
  const stale = [...writes, ...read(4, 'n2', 54)];
  defineLinkCases([
    ['without a fault', 'no-fault', stale],
    ['before the only fault', 'no-fault', stale, isolate('n2', 5, 6)],
    ['that was cut off', 'cut-off n2 at 0.9 by partition', stale, isolate('n2', 0.9, 5)],
    [
      'that was cut off until just before the write',
      'unlinked of 1',
      stale,
      isolate('n2', 0.6, 0.99),
    ],
    [
      'that was cut off until the write began',
      'cut-off n2 at 0.6 by partition',
      stale,
      isolate('n2', 0.6, 1),
    ],
    [
      'that was cut off within a second of the write',
      'cut-off n2 at 2.004 by partition',
      stale,
      isolate('n2', 2.004, 5),
    ],
    ['that was cut off later', 'unlinked of 1', stale, isolate('n2', 2.1, 5)],
    [
      'that was cut off only from a third node',
      'unlinked of 1',
      stale,
      isolate('n2', 0.9, 5, ['n3']),
    ],
    [
      'that an ambush had paused',
      'paused n2 at 0.6 by ambush',
      stale,
      ambush(0.5, 5, [100, 'n2', 'pause'], [200, 'n3', 'kill']),
    ],
    [
      'that it had left for another node',
      'unlinked of 1',
      stale,
      ambush(0.5, 5, [100, 'n2', 'pause'], [200, 'n3', 'pause']),
    ],
    ['that it had only delayed', 'unlinked of 1', stale, ambush(0.5, 5, [100, 'n2', 'delay'])],
    ['that was paused', 'paused n2 at 0.9 by pause', stale, fault('pause', ['n2'], 0.9, 2)],
    ['that was down', 'restarted n2 at 0.9 by kill', stale, fault('kill', ['n2'], 0.9, 2)],
    [
      'after the writer was cut off',
      'source-disrupted n1 at 0.9 by partition',
      stale,
      isolate('n1', 0.9, 5),
    ],
    [
      'after the writer was paused',
      'source-disrupted n1 at 1.1 by pause',
      stale,
      fault('pause', ['n1'], 1.1, 5),
    ],
    [
      'after both were paused in turn',
      'paused n2 at 0.9 by pause',
      stale,
      fault('pause', ['n2'], 0.9, 2),
      fault('pause', ['n1'], 1.1, 5),
    ],
    [
      'after both restarted',
      'restarted n2 at 3 by kill',
      stale,
      fault('kill', ['n1', 'n2'], 3, 3.5),
    ],
    [
      'after only the reader restarted later',
      'unlinked of 1',
      stale,
      fault('kill', ['n2'], 3, 3.5),
    ],
    [
      'after only the writer restarted later',
      'unlinked of 1',
      stale,
      fault('kill', ['n1'], 3, 3.5),
    ],
    ['after both were paused later', 'unlinked of 1', stale, fault('pause', ['n1', 'n2'], 3, 3.5)],
    [
      'after both restarted before the write',
      'unlinked of 1',
      stale,
      fault('kill', ['n1', 'n2'], 0.6, 0.8),
    ],
    [
      'after a hook on the reader',
      'targeted n2 at 3 by custom',
      stale,
      fault('custom', ['n2'], 3, 3.5),
    ],
    ['after a hook on a third node', 'unlinked of 1', stale, fault('custom', ['n3'], 3, 3.5)],
  ]);
});

describe('a stale read after the writer was cut off', () => {
  const stale = [...writes, ...read(4, 'n2', 54), ...isolate('n1', 0.9, 5)];
  const failedOver = 'failed-over n1 at 0.9 by partition';
  const disrupted = 'source-disrupted n1 at 0.9 by partition';
  defineLinkCases([
    ['and replaced', failedOver, stale, leaders([0, 'n1'], [2, 'n2'])],
    ['and replaced as the read ends', failedOver, stale, leaders([0, 'n1'], [4.004, 'n2'])],
    ['and replaced after the read', disrupted, stale, leaders([0, 'n1'], [4.5, 'n2'])],
    ['and elected again', disrupted, stale, leaders([0, 'n1'], [2, 'n1'])],
    ['as a follower', disrupted, stale, leaders([0, 'n3'], [2, 'n2'])],
    ['after it had replaced another leader', disrupted, stale, leaders([0, 'n3'], [0.2, 'n1'])],
  ]);
});

describe('a stale read on the writer', () => {
  const stale = [...writes, ...read(4, 'n1', 54)];
  defineLinkCases([
    [
      'that was cut off and has rejoined',
      'cut-off n1 at 0.9 by partition',
      stale,
      isolate('n1', 0.9, 3),
    ],
    [
      'that was isolated by a partition without a list of links',
      'cut-off n1 at 0.9 by partition',
      stale,
      fault('partition', ['n1'], 0.9, 3),
    ],
    ['that is still cut off', 'unlinked of 1', stale, isolate('n1', 0.9, 5)],
    ['whose peer was cut off', 'unlinked of 1', stale, isolate('n2', 0.9, 3)],
    ['that was paused', 'unlinked of 1', stale, fault('pause', ['n1'], 0.9, 3)],
    ['that restarted', 'restarted n1 at 3 by kill', stale, fault('kill', ['n1'], 3, 3.5)],
    [
      'that returned the value after its restart',
      'unlinked of 1',
      stale,
      fault('kill', ['n1'], 2, 2.5),
      read(3, 'n1', 55),
    ],
  ]);
});

describe('the read of a failed write', () => {
  const dirty = [
    ...simulated,
    ...write(0.5, 'n1', 54),
    ...write(1, 'n1', 55, 'fail'),
    ...read(4, 'n1', 55),
  ];
  defineLinkCases([
    ['whose call failed', 'failed-call /data/log at 1.002 by disk', dirty, fullDisk(1.002)],
    ['whose call failed as it began', 'failed-call /data/log at 1 by disk', dirty, fullDisk(1)],
    [
      'whose call failed as it ended',
      'failed-call /data/log at 1.004 by disk',
      dirty,
      fullDisk(1.004),
    ],
    ['after an earlier call failed', 'unlinked of 1', dirty, fullDisk(0.9)],
    ['before a later call failed', 'unlinked of 1', dirty, fullDisk(1.1)],
  ]);
});

describe('the crash of a real node', () => {
  const crashed = [...writes, ...crash(4)];
  defineLinkCases([
    ['under a failing disk', 'targeted n1 at 3 by disk', crashed, fault('disk', ['n1'], 3, 5)],
    [
      'under the failing disk of another node',
      'unlinked of 1',
      crashed,
      fault('disk', ['n2'], 3, 5),
    ],
    ['long after a failing disk', 'unlinked of 1', crashed, fault('disk', ['n1'], 1.5, 2)],
    ['under a partition', 'unlinked of 1', crashed, isolate('n1', 3, 5)],
    ['as a hook runs', 'targeted n1 at 4 by custom', crashed, fault('custom', ['n1'], 4, 9)],
    ['a second after a hook', 'targeted n1 at 3 by custom', crashed, fault('custom', [], 3, 9)],
    [
      'soon after the hook that heals',
      'targeted n1 at 1.5 by custom',
      crashed,
      fault('custom', ['n1'], 1.5, 3.5),
    ],
    [
      'long after one hook, and before the next',
      'unlinked of 1',
      crashed,
      fault('custom', ['n1'], 1.5, 9),
    ],
    ['in its start', 'restarted n1 at 3 by kill', crashed, fault('kill', ['n1'], 3, 3.5)],
    [
      'at the instant of its start',
      'restarted n1 at 3 by kill',
      crashed,
      fault('kill', ['n1'], 3, 4),
    ],
    [
      'in a start that a later fault follows',
      'restarted n1 at 3 by kill',
      crashed,
      fault('kill', ['n1'], 3, 3.5),
      fault('kill', ['n1'], 5, 6),
    ],
    [
      'in a start during which a peer serves',
      'restarted n1 at 3 by kill',
      crashed,
      fault('kill', ['n1'], 3, 3.5),
      read(3.7, 'n2', 55),
    ],
    [
      'that has served since its start',
      'unlinked of 1',
      crashed,
      fault('kill', ['n1'], 3, 3.5),
      read(3.7, 'n1', 55),
    ],
    [
      'ten seconds after its start',
      'unlinked of 1',
      writes,
      crash(13.5),
      fault('kill', ['n1'], 3, 3.5),
    ],
    ['before its start', 'unlinked of 1', crashed, fault('kill', ['n1'], 3, 5)],
    ['after the start of another node', 'unlinked of 1', crashed, fault('kill', ['n2'], 3, 3.5)],
    ['after a pause', 'unlinked of 1', crashed, fault('pause', ['n1'], 3, 3.5)],
  ]);
});

describe('the outage of a simulated node', () => {
  const down = [...simulated, ...start(-0.1, 'n2'), ...writes, ...outage()];
  defineLinkCases([
    ['after a failed call', 'failed-call /data/log at 2 by disk', down, fullDisk(2)],
    [
      'that has served reads since that call',
      'failed-call /data/log at 2 by disk',
      down,
      fullDisk(2),
      read(5, 'n1', 55),
    ],
    [
      'whose peer has written since then',
      'failed-call /data/log at 2 by disk',
      down,
      fullDisk(2),
      write(5, 'n2', 56),
    ],
    [
      'that has refused writes since then',
      'failed-call /data/log at 2 by disk',
      down,
      fullDisk(2),
      write(5, 'n1', 56, 'fail'),
    ],
    [
      'that has written a second after it',
      'failed-call /data/log at 2 by disk',
      down,
      fullDisk(2),
      write(2.996, 'n1', 56),
    ],
    ['that has written later', 'unlinked of 1', down, fullDisk(2), write(5, 'n1', 56)],
    ['that has restarted since then', 'unlinked of 2', down, fullDisk(2), kill(3)],
    [
      'after a call of another node failed',
      'unlinked of 1',
      down,
      fault('disk', ['n2'], 1.9, 2.1),
      failCall(2, '/data/log', 'n2'),
    ],
    ['whose last start has failed', 'restarted n1 at 3 by kill', down, kill(3), exit(3.5)],
    [
      'whose starts fail in a loop',
      'restarted n1 at 2 by kill',
      down,
      kill(2),
      exit(2.3),
      start(3),
      fullDisk(3.5),
      exit(4),
    ],
  ]);
});

describe('a later violation', () => {
  const lost = read(4, 'n1', 54);
  it.for<readonly [string, boolean, ...Lines[]]>([
    ['a loss across the crash', true, crash(2), lost],
    [
      'a loss on another node than the one that crashed',
      false,
      report(2, 'n3', { kind: 'crash', signature: 'a node crashed: bad' }),
      lost,
    ],
    ['a loss of a value that was read after the crash', false, crash(2), read(3, 'n1', 55), lost],
    ['a loss that a fault explains', false, crash(2), fault('kill', ['n1'], 3, 3.5), lost],
    ['an outage that began with the crash', true, crash(2.004), outage()],
    ['an outage that began long before it', false, crash(2.1), outage()],
    ['an outage of a node that served after it', false, crash(2), read(5, 'n1', 55), outage()],
    ['an outage of a node whose peer served after it', true, crash(2), read(5, 'n2', 55), outage()],
    ['an outage of another node', false, crash(2), read(2, 'n2', 55), outage('n2')],
  ])('that is %s follows from it: %s', async ([, expected, ...parts]) => {
    const [first, second] = await explain([writes, ...parts]);
    expect(first?.violation.kind).toBe('crash');
    expect(second?.violation.follows).toBe(expected ? first?.violation.id : undefined);
    expect(second).toBeDefined();
  });
});
