import { expect, it } from 'vitest';
import { checkRecords } from '../testing/check-text.ts';
import type { Row } from '../testing/records.ts';

/** Checks a log with Jepsen's field names, in which the expected value has its own field. */
async function listNotes(completion: Row): Promise<string> {
  const operations: readonly (readonly [Row, Row])[] = [
    [{ f: 'write', value: 2 }, {}],
    [{ f: 'cas', old: 2, value: 3 }, completion],
    [{ f: 'cas', old: 2, value: 4 }, { type: 'fail' }],
    [{ f: 'read' }, { value: 3 }],
  ];
  const { verdict, notes } = await checkRecords(
    operations.flatMap(([call, reply]) => [
      { process: 0, type: 'invoke', ...call },
      { process: 0, type: 'ok', ...call, ...reply },
    ]),
  );
  expect(verdict.valid).toBe('valid');
  return notes.join('\n');
}

it('notes the output of a cas only if it does not repeat the invocation', async () => {
  expect(await listNotes({})).not.toContain('differs from its input');
  expect(await listNotes({ value: 9 })).toContain('differs from its input');
});

it("notes dropped cas failures if a recorder borrows Jepsen's field names", async () => {
  expect(await listNotes({})).toContain('a wrong refusal passes');
});
