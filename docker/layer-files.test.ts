import { expect, it } from 'vitest';
import { findDataFiles } from './layer-files.ts';

it.each<[string, Record<string, number>[], string[]]>([
  ['a file that grows', [{ '/a/log': 0 }, { '/a/log': 9 }, { '/a/log': 9 }], ['/a/log']],
  ['a file that the first write creates', [{}, { '/a/log': 4 }, { '/a/log': 9 }], ['/a/log']],
  ['a file for each key', [{}, { '/a/1': 4 }, { '/a/1': 4, '/a/2': 4 }], ['/a/1']],
  ['a new file, if the node never restarts', [{}, { '/a/log': 4 }], ['/a/log']],
  [
    'no library that each start unpacks',
    [{ '/t/1': 7 }, { '/t/1': 7 }, { '/t/1': 7, '/t/2': 7 }],
    [],
  ],
  ['no code that is compiled late', [{}, { '/c/a.pyc': 7 }, { '/c/a.pyc': 7 }], []],
  ['no file that a kill has cut short', [{ '/t/1': 7 }, { '/t/1': 2 }, { '/t/1': 7 }], []],
])('the data in a container includes %s', (_, measurements, expected) => {
  expect(findDataFiles(measurements.map((sizes) => new Map(Object.entries(sizes))))).toEqual(
    expected,
  );
});
