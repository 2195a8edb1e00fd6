import { expect, it } from 'vitest';
import { checkRecords, followChoices } from '../testing/check-text.ts';

/** The conditional write names the version that the read returned. */
function listOperations(lastVersion: number) {
  return [
    { op: 'write', input: 'draft', output: { version: 40 } },
    { op: 'read', input: null, output: { value: 'draft', version: 40 } },
    { op: 'cas', input: [40, 'final'], output: { version: 75 } },
    { op: 'read', input: null, output: { value: 'final', version: lastVersion } },
  ];
}

it.each([
  [75, ['unknown', 'valid', 'invalid']],
  [40, ['invalid']],
])('a guessed model reports a violation only if versions do too: %i', async (version, verdicts) => {
  const events = listOperations(version).flatMap(({ op: f, input, output }) => [
    { process: 0, type: 'invoke', f, value: input },
    { process: 0, type: 'ok', f, value: output },
  ]);
  expect(await followChoices(events)).toEqual(verdicts);
});

it.each([
  [75, 'valid'],
  [76, 'invalid'],
])('the named model gets the versions of whole operations: %i', async (version, expected) => {
  const records = listOperations(version).map((each, at) => ({
    client: 0,
    ...each,
    start: 10 * at + 1,
    end: 10 * at + 5,
  }));
  const { verdict } = await checkRecords(records, { model: 'versioned-register' });
  expect(verdict.valid, verdict.summary).toBe(expected);
});

it.each([
  ['old', 'valid'],
  ['new', 'invalid'],
  [undefined, 'invalid'],
])(
  "in etcd's report, a read of an earlier revision that finds %s is %s",
  async (value, expected) => {
    const put = (Value: string, Revision: number) => [
      {
        Type: 'txn',
        Txn: {
          OperationsOnSuccess: [{ Type: 'put-operation', Put: { Key: 'k', Value: { Value } } }],
        },
      },
      { Txn: { Results: [{}] }, Revision },
    ];
    const KVs = value === undefined ? [] : [{ Key: 'k', Value: { Value: value }, ModRevision: 2 }];
    const read = [
      { Type: 'range', Range: { Start: 'k', Revision: 2 } },
      { Range: { KVs }, Revision: 3 },
    ];
    const records = [put('old', 2), put('new', 3), read].map(([request, response], at) => ({
      ClientId: 0,
      Input: { Txn: null, LeaseGrant: null, ...request },
      Call: 10 * at + 1,
      Output: response,
      Return: 10 * at + 5,
      Metadata: response,
    }));
    const { verdict } = await checkRecords(records);
    expect(verdict.valid, verdict.summary).toBe(expected);
  },
);
