import { expect, it } from 'vitest';
import { parseTimeline } from '../../reports/messages/timeline-log.ts';
import { applyFileCall, listCallsOnFile } from './file-ranges.ts';
import { listIncidents, listTimedEvents } from './incidents.ts';

/** Reads events of n1 such as `write /a, 4 bytes at 0`. Each comes 4 ms after the previous one. */
function parseEvents(...texts: readonly string[]) {
  const lines = texts.map(
    (text, at) => `${(0.004 * at).toFixed(4)} n1 ${text.replace(' ', ' - ')}\n`,
  );
  return listTimedEvents(parseTimeline(lines.join('')).events);
}

it.each([
  ['write /d/log, 4 bytes at 0', '/d/log'],
  ['write /d/log, 4 bytes at 1', undefined],
  ['write /d/log, 4 bytes at 7', undefined],
  ['write /d/log, 4 bytes at 8', '/d/log'],
  ['write /d/other, 4 bytes at 4', '/d/log'],
  ['read /d/log, 4 bytes at 4', '/d/log'],
  ['file resized /d/log from 16 to 8 bytes', '/d/log'],
  ['file resized /d/log from 16 to 7 bytes', undefined],
  ['file opened /d/log for writing', '/d/log'],
  ['file removed /d/log', undefined],
  ['file renamed /d/new to /d/log', undefined],
  ['file renamed /d/log to /d/old', '/d/old'],
  ['file renamed /d to /e', '/e/log'],
  ['file renamed /d/lo to /e', '/d/log'],
])('after `%s`, the bytes 4 to 8 of /d/log are in %s', (call, path) => {
  const [range] = applyFileCall([{ path: '/d/log', from: 4, to: 8 }], parseEvents(call)[0]!);
  expect(range?.path).toBe(path);
});

it('the calls on a file go back through its renames and the starts of its node, up to its creation', () => {
  const events = parseEvents(
    'write /new, 4 bytes at 0',
    'file created /new',
    'write /log, 4 bytes at 0',
    'start started',
    'file renamed /new to /log',
    'write /new, 4 bytes at 0',
    'write /log, 4 bytes at 4',
  );
  expect(listCallsOnFile(events, '/log').map((call) => events.indexOf(call))).toEqual([1, 3, 4, 6]);
});

const failure = 'machine injected error: write to /log failed with ENOSPC';
const damage = 'damage /log changed (power loss: zeros, bytes 0 to 4 of /log)';

it.each<[string, string[], string[]]>([
  ['a failed call and the exit after it', ['1 0 exit'], [failure, 'exit exited with code 1']],
  ['a power loss and its damage', ['0 1 power'], ['power lost power', damage]],
  ['two ends', ['0 0 kill', '0 0 power'], ['kill killed', 'power lost power']],
  [
    'calls that are far apart',
    ['1 0 none', '1 0 none'],
    [failure, 'read /log, 4 bytes at 0', failure],
  ],
])('%s are the incidents %j', (_, expected, texts) => {
  const incidents = listIncidents(parseEvents(...texts));
  expect(
    incidents.map(
      (each) => `${each.failedCalls.length} ${each.damage.length} ${each.end?.kind ?? 'none'}`,
    ),
  ).toEqual(expected);
});
