import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listRoundTrips } from '../core/cluster/geography.ts';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { raft } from '../systems/bundled/raft.ts';
import { parseGeography, validateGeography } from './geography.ts';
import { getDistanceDefaults } from './settings.ts';

const path = join(createSuiteDirectory(), 'regions.json');
const matrix = (text: string) => ({ rttMs: JSON.parse(text) as unknown });

function parseFile(changes: object) {
  writeFileSync(
    path,
    JSON.stringify({ regions: ['a', 'b'], ...matrix('[[1,30],[30,0]]'), ...changes }),
  );
  return parseGeography({ regions: path }, 'local')!;
}

it.each([
  [{}, [30, 1]],
  [matrix('[[1,20.25],[20.75,0]]'), [20.5, 1]],
  [{ nodes: ['b', 'b', 'a'] }, [0, 30]],
])('nodes take their regions in turn (%j)', (changes, expected) => {
  const all = listRoundTrips(parseFile(changes), ['n1', 'n2', 'n3']);
  expect(all.filter(({ from }) => from === 'n1').map(({ rttMs }) => rttMs)).toEqual(expected);
});

it.each([
  [matrix('[[0,30]]'), '2 rows, one per region'],
  [matrix('[[0,30],[30]]'), '2 round trips in the row of b, got [30]'],
  [matrix('[[0,30],[0,0]]'), 'from b to a to be about 30, as in the other direction, got 0'],
  [matrix('[[0,-1],[-1,0]]'), 'from a to b to be a number of milliseconds from 0 to 900, got -1'],
  [matrix('[[0,"30ms"],[30,0]]'), 'got "30ms"'],
  [{ rttMs: undefined }, 'got none'],
  [{ regions: ['a', 'a'] }, 'different names'],
  [{ clients: ['c'] }, '"clients" to be a list of regions (a, b), got ["c"]'],
  [{ nodes: [] }, '"nodes" to be a list'],
  [{ leader: 'a' }, 'only the fields'],
])('a file with %j is refused with its cause', (changes, cause) => {
  expect(() => parseFile(changes)).toThrow(cause);
});

it('unknown presets, extreme round trips and other worlds are refused', () => {
  expect(() => parseGeography({ regions: 'moon' }, 'local')).toThrow('zones, continent, world');
  expect(() => parseGeography({ rtt: '3s' }, 'local')).toThrow('at most 900ms');
  expect(() => parseGeography({ rtt: '2ms' }, 'sim')).toThrow('local or docker');
  expect(parseGeography({ rtt: '0' }, 'sim')).toBeUndefined();
});

it('timeouts grow with the longest round trip between the nodes', () => {
  const geography = parseGeography({ regions: 'world' }, 'local');
  const timeouts = [1, 2, 3].map((nodes) => getDistanceDefaults(raft, { geography, nodes }));
  expect(timeouts.map(({ electionMs }) => electionMs)).toEqual(['300', '420', '1200']);
});

it.each(['utf8', 'utf16le'] as const)('a file may be %s with a byte order mark', (encoding) => {
  writeFileSync(path, '\uFEFF{"regions": ["東京"],\r\n"rttMs": [[1]]}\r\n', encoding);
  expect(parseGeography({ regions: path }, 'local')).toMatchObject({ regions: ['東京'] });
});

it('a saved geography is validated like a new one', () => {
  const saved = parseFile({});
  for (const valid of [saved, { rttMs: 0.5 }]) validateGeography(valid);
  expect(() => validateGeography({ rttMs: '5' as never })).toThrow('expected a duration');
  expect(() => validateGeography({ ...saved, rttMs: [] as never })).toThrow('2 rows');
});
