import { describe, expect, it } from 'vitest';
import { invalidRun } from '../testing/invalid-run.ts';
import { findEvidenceRegions } from './evidence-regions.ts';
import { restoreEvidence } from '../../commands/shared/readers/derive-evidence.ts';

describe('evidence regions', () => {
  it('start with the witness, even if it is an invariant violation', () => {
    const brokenInvariant = {
      invariant: 'one leader a term',
      node: 'n3',
      timeNs: 8e9,
      summary: 'n1 too',
    };
    const states = restoreEvidence({
      checker: 'states',
      valid: 'invalid',
      summary: 'one leader a term did not hold: n1 too',
      details: { breaches: [brokenInvariant] },
    });
    const { history, results } = invalidRun();
    const verdict = { ...results.verdict, parts: [states, ...(results.verdict.parts ?? [])] };
    const found = findEvidenceRegions({ history, results: { ...results, verdict } });
    expect(found.map(({ name }) => name)).toEqual([
      '1: one leader a term, on n3',
      '2: not linearizable, key 3',
    ]);
    expect(found[0]).toMatchObject({ toNs: 8e9, brokenInvariant });
    expect(found[0]!.fromNs).toBeLessThan(8e9);
  });
});
