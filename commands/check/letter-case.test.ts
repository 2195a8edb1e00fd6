import { describe, expect, it } from 'vitest';
import { checkRecords } from '../testing/check-text.ts';
import { type Row, get, put, sequence } from '../testing/records.ts';
import type { CheckedFile } from './check-source.ts';
import type { CheckOptions } from './check.ts';

describe('the fields of a mapping', () => {
  const mapping = {
    fields: { key: 'request.path' },
    values: { status: { 502: 'info' } },
    ignore: ['zone'],
  };
  const rows = sequence(
    { op: 'put', value: 1, Request: { PATH: 'a' }, STATUS: 502, Zone: 'x' },
    { op: 'get', value: 1, Request: { PATH: 'a' }, STATUS: 200, Zone: 'y' },
    { op: 'get', value: null, Request: { PATH: 'b' }, STATUS: 200, Zone: 'x' },
  );

  it('match in any letter case, with a note', async () => {
    const { verdict, notes } = await checkRecords(rows, { mapping });
    expect(verdict.valid).toBe('valid');
    expect(notes).toContain('the field "request.path" is spelled "Request.PATH" in this file');
  });

  it('must be exact if two fields differ only in case', async () => {
    const both = rows.map((row) => ({ ...row, Request: { ...(row.Request as Row), Path: 'c' } }));
    await expect(checkRecords(both, { mapping })).rejects.toThrow(
      /one field that matches "request.path".*Request.PATH and Request.Path/,
    );
    const call = { mapping, ignoreField: ['Request.PATH'], map: ['key=Request.Path'] };
    expect((await checkRecords(both, call)).verdict.valid).toBe('invalid');
  });
});

describe('a mapped field that first appears late', () => {
  const early = Array.from({ length: 1000 }, () => put(1, { Extra: { ms: null } }));
  const checkLate = (late: Row, call: CheckOptions): Promise<CheckedFile> =>
    checkRecords(sequence(...early, put(2, late), get(1)), call);

  it.each<[Row, CheckOptions, string]>([
    [{ Trouble: 'timeout' }, { map: ['error=trouble'] }, 'valid'],
    [{ Extra: { ms: null, WHY: 'timeout' } }, { map: ['error=extra.why'] }, 'valid'],
    [{ Tries: [{ Why: 'timeout' }] }, { map: ['error=tries.0.why'] }, 'valid'],
    [{ STATUS: 502 }, { mapValue: ['status:502=info'] }, 'valid'],
    [{ Outcome2: 'fail' }, { ignoreField: ['outcome2'] }, 'invalid'],
  ])('matches in any letter case: %j', async (late, call, valid) => {
    const { verdict, notes } = await checkLate(late, call);
    expect(verdict.valid).toBe(valid);
    expect(notes.join('\n')).toMatch(/the field ".*" is spelled/);
  });

  it('must be exact if two fields differ only in case', async () => {
    await expect(checkLate({ Why: 'a', WHY: 'b' }, { map: ['error=why'] })).rejects.toThrow(
      /one field that matches "why".*Why and WHY/,
    );
  });
});

describe('the values of a mapping', () => {
  const rows = sequence(
    put(1, { status: 'ok' }),
    put(2, { op: 'STASH', status: 'Wobbly' }),
    get(1, { status: 'ok' }),
  );

  it.each([
    ['status:wobbly=info', 'valid'],
    ['status:wobbly=info,Wobbly=ok', 'invalid'],
    ['status:wobbly=info,WOBBLY=ok', 'unknown'],
  ])('match words in any letter case, unless they disagree: %s', async (status, valid) => {
    const { verdict } = await checkRecords(rows, { mapValue: ['op:stash=put', status] });
    expect(verdict.valid).toBe(valid);
  });

  it('match data exactly', async () => {
    const { verdict } = await checkRecords(sequence(put('a'), get('B')), {
      mapValue: ['value:b=a'],
    });
    expect(verdict.valid).toBe('invalid');
  });
});
