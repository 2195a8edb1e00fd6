// Each rule that links a violation to a damaged file or a failed call, with a near miss that must not be linked.
import { describe, expect, it } from 'vitest';
import {
  type Case,
  ambushCall,
  defineLinkCases,
  exit,
  exitAndCrash,
  explain,
  fault,
  file,
  fullDisk,
  kill,
  load,
  losePower,
  read,
  simulated,
  start,
  store,
  writes,
} from '../testing/timelines.ts';

describe('a loss on a simulated node', () => {
  const lost = [
    ...simulated,
    ...writes,
    ...store(1.001, '/data/log', '7=55', 4),
    ...read(4, 'n1', 54),
  ];
  const unsaved = [...simulated, ...writes, ...read(4, 'n1', 54)];
  defineLinkCases([
    [
      'whose only copy was damaged',
      'damage /data/log at 2 by power',
      lost,
      losePower(2, ['/data/log', 'truncated', 4]),
    ],
    [
      'whose file was damaged ahead of it',
      'damage /data/log at 2 by power',
      lost,
      losePower(2, ['/data/log', 'zeros', 0]),
    ],
    [
      'whose file was damaged just behind it',
      'restarted n1 at 2 by power',
      lost,
      losePower(2, ['/data/log', 'truncated', 8]),
    ],
    [
      'after another file was damaged',
      'restarted n1 at 2 by power',
      lost,
      losePower(2, ['/data/meta', 'zeros', 4]),
    ],
    [
      'that has a second copy',
      'restarted n1 at 2 by power',
      lost,
      store(1.5, '/data/table', '7=55'),
      losePower(2, ['/data/log', 'truncated', 4]),
    ],
    [
      'whose renamed file was damaged',
      'damage /data/old at 2 by power',
      lost,
      file(1.5, 'renamed /data/log to /data/old'),
      losePower(2, ['/data/old', 'truncated', 4]),
    ],
    [
      'after a failed call on that file',
      'damage /data/log at 2 by power after a failed call',
      lost,
      fullDisk(1.5),
      losePower(2, ['/data/log', 'truncated', 4]),
    ],
    [
      'after a failed call on another file',
      'damage /data/log at 2 by power',
      lost,
      fullDisk(1.5, '/data/meta'),
      losePower(2, ['/data/log', 'truncated', 4]),
    ],
    [
      'that appended after a failed call',
      'failed-call /data/log at 0.7 by disk',
      lost,
      fullDisk(0.7),
      kill(2),
    ],
    ['that has not restarted since that call', 'unlinked of 1', lost, fullDisk(0.7)],
    ['that restarted only after the read', 'unlinked of 1', lost, fullDisk(0.7), kill(5)],
    [
      'whose earlier call failed on another file',
      'restarted n1 at 2 by kill',
      lost,
      fullDisk(0.7, '/data/meta'),
      kill(2),
    ],
    [
      'whose call failed after the write',
      'restarted n1 at 2 by kill',
      lost,
      fullDisk(1.5),
      kill(2),
    ],
    [
      'whose call failed during the write',
      'failed-call /data/log at 1.002 by disk',
      unsaved,
      fullDisk(1.002),
      kill(2),
    ],
    [
      'whose call failed before a write that reached no file',
      'restarted n1 at 2 by kill',
      unsaved,
      fullDisk(0.7),
      kill(2),
    ],
    [
      'that dropped its copy after a failed call',
      'failed-call /data/table at 1.5 by disk',
      lost,
      fullDisk(1.5, '/data/table'),
      file(1.6, 'removed /data/log'),
      kill(3),
    ],
    [
      'that dropped it much later',
      'restarted n1 at 3 by kill',
      lost,
      fullDisk(1.5, '/data/table'),
      file(2.6, 'removed /data/log'),
      kill(3),
    ],
    [
      'that exited after a failed call',
      'restarted n1 at 1.55 by disk',
      lost,
      fullDisk(1.5),
      exit(1.55),
      start(2),
    ],
  ]);
});

describe('the crash of a simulated node', () => {
  const crashed = [...simulated, ...writes, ...exitAndCrash(4)];
  const both = losePower(3, ['/data/log', 'zeros'], ['/data/meta', 'zeros']);
  defineLinkCases([
    ['a second after a failed call', 'failed-call /data/log at 3 by disk', crashed, fullDisk(3)],
    ['later than that', 'unlinked of 1', crashed, fullDisk(2.9)],
    ['under a disk that failed no call', 'unlinked of 1', crashed, fault('disk', ['n1'], 3, 5)],
    ['in a start without damage', 'restarted n1 at 3 by kill', crashed, kill(3)],
    ['that has served since its start', 'unlinked of 1', crashed, kill(3), read(3.5, 'n1', 55)],
    [
      'that has read one damaged file last',
      'damage /data/log at 3 by power',
      crashed,
      both,
      load(3.3, '/data/meta'),
      load(3.4, '/data/log'),
    ],
    [
      'that has read the other one last',
      'damage /data/meta at 3 by power',
      crashed,
      both,
      load(3.3, '/data/log'),
      load(3.4, '/data/meta'),
    ],
    [
      'that has read only an intact file',
      'restarted n1 at 3 by power',
      crashed,
      both,
      load(3.3, '/data/other'),
    ],
    ['that has read no file', 'damage /data/meta at 3 by power', crashed, both],
    [
      'that lacks a file',
      'damage /data/meta at 3 by power',
      crashed,
      losePower(3, ['/data/meta', 'missing']),
      load(3.3, '/data/log'),
      file(3.4, 'created /data/lock'),
      file(3.5, 'opened /data/meta for writing'),
    ],
    [
      'that has created that file again',
      'restarted n1 at 3 by power',
      crashed,
      losePower(3, ['/data/meta', 'missing']),
      file(3.4, 'created /data/meta'),
    ],
    [
      'that reads older damage',
      'damage /data/log at 2 by power',
      crashed,
      losePower(2, ['/data/log', 'zeros']),
      read(2.5, 'n1', 55),
      kill(3),
      load(3.3, '/data/log'),
    ],
    [
      'whose older damage was overwritten',
      'restarted n1 at 3 by kill',
      crashed,
      losePower(2, ['/data/log', 'zeros']),
      read(2.5, 'n1', 55),
      store(2.6, '/data/log', 'head'),
      kill(3),
      load(3.3, '/data/log'),
    ],
    [
      'that reads a file on which a call had failed',
      'failed-call /data/log at 2 by disk',
      crashed,
      fullDisk(2),
      kill(3),
      load(3.3, '/data/log'),
    ],
    [
      'that reads another file',
      'restarted n1 at 3 by kill',
      crashed,
      fullDisk(2),
      kill(3),
      load(3.3, '/data/meta'),
    ],
    [
      'in a loop of exits',
      'restarted n1 at 2 by kill',
      crashed,
      kill(2),
      exit(2.3),
      start(3),
      fullDisk(3.5),
    ],
    [
      'that exits otherwise than that loop did',
      'failed-call /data/log at 3.5 by disk',
      crashed,
      kill(2),
      exit(2.3, 2),
      start(3),
      fullDisk(3.5),
    ],
  ]);
});

describe('the call of a cause', () => {
  const lost = [
    ...simulated,
    ...writes,
    ...store(1.001, '/data/log', '7=55', 4),
    ...read(4, 'n1', 54),
  ];
  const crashed = [...simulated, ...writes, ...exitAndCrash(4)];
  const calls = [
    ...file(1.2, 'created /data/new'),
    ...store(1.3, '/data/new', 'head'),
    ...file(1.4, 'renamed /data/new to /data/meta'),
    ...file(1.5, 'resized /data/meta from 64 to 8 bytes'),
    ...store(1.6, '/data/meta', 'tail', 4),
  ];
  it.for<Case>([
    [
      'the write of a lost value',
      'unsynced: write of 4 bytes at 4 to /data/log',
      lost,
      losePower(2, ['/data/log', 'truncated', 4]),
    ],
    [
      'a call that failed before that damage',
      'failed: write to /data/log',
      lost,
      fullDisk(1.5),
      losePower(2, ['/data/log', 'truncated', 4]),
    ],
    [
      'the removal of the last copy',
      'dropped: removal of /data/log',
      lost,
      file(1.6, 'removed /data/log'),
      kill(3),
    ],
    [
      'the only call that failed in between',
      'failed: write to /data/table',
      lost,
      fullDisk(1.5, '/data/table'),
      kill(3),
    ],
    [
      'none of two such calls',
      'none',
      lost,
      fullDisk(1.5, '/data/table'),
      fullDisk(2.5, '/data/table'),
      kill(3),
    ],
    ['none that failed after the read', 'none', lost, kill(3), fullDisk(5, '/data/table')],
    [
      'the write of the damaged bytes',
      'unsynced: write of 4 bytes at 0 to /data/new',
      crashed,
      calls,
      losePower(3, ['/data/meta', 'zeros']),
    ],
    [
      'the rename of a missing file',
      'unsynced: rename of /data/new to /data/meta',
      crashed,
      calls,
      losePower(3, ['/data/meta', 'missing']),
    ],
    [
      'the rename of a file that is an earlier one',
      'unsynced: rename of /data/new to /data/meta',
      crashed,
      calls,
      losePower(3, ['/data/meta', 'earlier-file']),
    ],
    [
      'the truncation of a file that is longer',
      'unsynced: resizing of /data/meta to 8 bytes',
      crashed,
      calls,
      losePower(3, ['/data/meta', 'extended']),
    ],
  ])('is %s', async ([, expected, ...parts]) => {
    const [call] = (await explain(parts))[0]?.calls ?? [];
    expect(call === undefined ? 'none' : `${call.role}: ${call.text}`).toContain(expected);
  });
});

it.for<[string, string | undefined, second: number, node: string]>([
  ['at its instant', 'append to /data/log', 2, 'n1'],
  ['5 ms before it', 'append to /data/log', 1.995, 'n1'],
  ['earlier', undefined, 1.99, 'n1'],
  ['later', undefined, 2.001, 'n1'],
  ['on another node', undefined, 2, 'n2'],
])('an ambush %s makes the call of a kill %s', async ([, ambushedCall, second, node]) => {
  const [cause] = await explain([
    simulated,
    writes,
    ambushCall(second, node),
    kill(2),
    exitAndCrash(4),
  ]);
  const fault = { faultId: 20, name: 'kill', variant: 'one' };
  expect(cause?.link).toEqual({
    kind: 'fault',
    relation: 'restarted',
    node: 'n1',
    atNs: 2e9,
    fault,
    ambushedCall,
  });
});
