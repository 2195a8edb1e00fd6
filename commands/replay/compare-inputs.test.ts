import { expect, it } from 'vitest';
import { describeCommits, listInputDifferences } from './compare-inputs.ts';

const saved = {
  programFiles: { '/opt/a/kv': '1', '/lib/libc.so': '2' },
  otherFiles: { '/venv/codec.py': '3' },
  launchInputs: { PATH: '4' },
};

it.each([
  [{}, []],
  [{ otherFiles: { '/venv/codec.py': '9' } }, ['/venv/codec.py has changed since that run']],
  [{ launchInputs: { PATH: '4', MODE: '5' } }, ['the variable MODE was different in that run']],
  [
    { programFiles: { '/opt/b/kv': '7', '/lib/libc.so': '2' }, launchInputs: { PATH: '8' } },
    [
      'this replay read /opt/b/kv, but that run did not',
      'the variable PATH was different in that run',
      'that run read /opt/a/kv, but this replay did not',
    ],
  ],
])('a replay with %j names what differs', (change, differences) => {
  expect(listInputDifferences(saved, { ...saved, ...change })).toEqual(differences);
});

it('a fact that was not recorded is no difference', () => {
  expect(listInputDifferences({ programFiles: saved.programFiles }, saved)).toEqual([]);
  expect(describeCommits({}, { commit: 'abc' })).toEqual([]);
  expect(describeCommits({ commit: 'abc' }, { commit: 'def' }).join()).toMatch(/abc.*def/);
});

it('another kind of processor is the only difference that is named, and only for a program', () => {
  const onArm = { ...saved, platform: 'linux arm64' };
  const onIntel = { programFiles: { '/opt/a/kv': '7' }, platform: 'linux x64' };
  expect(listInputDifferences(onArm, onIntel)).toEqual([
    'that run was made on arm64 and this one on x86-64, where its seed usually gives another run',
  ]);
  expect(listInputDifferences({ platform: 'darwin arm64' }, { platform: 'linux x64' })).toEqual([]);
});
