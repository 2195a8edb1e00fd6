import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { labelFilter, toLabels, parseMark, resourceName } from './labels.ts';

const mark = fc.record({
  runId: fc.string(),
  owner: fc.string(),
  cluster: fc.string(),
  keep: fc.boolean(),
});

describe('labels', () => {
  it('round-trip their mark', async () => {
    await fc.assert(
      fc.property(mark, fc.option(fc.string(), { nil: undefined }), (given, node) => {
        expect(parseMark(toLabels(given, node))).toEqual(given);
      }),
    );
  });

  it('of other tools are ignored', () => {
    expect(parseMark({ 'com.example': '1' })).toBeUndefined();
    expect(parseMark(null)).toBeUndefined();
  });

  it('are used in Docker API filters', () => {
    expect(labelFilter()).toEqual({ label: ['dtest.run'] });
    expect(labelFilter('abc')).toEqual({ label: ['dtest.cluster=abc'] });
  });
});

describe('a name', () => {
  it('contains only characters that Docker allows', async () => {
    await fc.assert(
      fc.property(fc.string(), (runId) => {
        expect(resourceName(runId, 'n1')).toMatch(/^dtest-[a-zA-Z0-9_.-]*-n1$/);
      }),
    );
  });
});
