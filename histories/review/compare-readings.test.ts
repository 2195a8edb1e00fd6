import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Ambiguity, ifSo } from '../mapping/ambiguity.ts';
import { type Trial, compareReadings, maxReadings } from './compare-readings.ts';

/** Compares the readings of an invalid history. `isValid` gets the questions whose answer is yes. */
async function compare(
  kinds: readonly Ambiguity['kind'][],
  isValid: (answered: readonly number[]) => boolean,
) {
  const ambiguities = kinds.map((kind, at): Ambiguity => ({
    question: `${at}`,
    assumed: {},
    alternatives: ifSo({ rename: [`${at}`] }),
    threatens: 'invalid',
    kind,
  }));
  const first: Trial<null> = { result: null, valid: 'invalid', listAmbiguities: () => ambiguities };
  let checks = 0;
  const comparison = await compareReadings(first, ({ rename = [] }) => {
    checks++;
    return Promise.resolve({ ...first, valid: isValid(rename.map(Number)) ? 'valid' : 'invalid' });
  });
  return { ...comparison, checks };
}

it('finds any combination of plausible answers that overturns the verdict, and asks about one of them', async () => {
  const question = fc.record({
    kind: fc.constantFrom('dominant', 'independent', 'unlikely'),
    isNeeded: fc.boolean(),
  });
  const property = fc.property(fc.array(question, { maxLength: 5 }), async (questions) => {
    const needed = questions.filter(({ isNeeded }) => isNeeded);
    fc.pre(needed.length > 0);
    const result = await compare(
      questions.map(({ kind }) => kind),
      (answered) =>
        questions.every(({ kind, isNeeded }, at) =>
          answered.includes(at) ? isNeeded || kind === 'dominant' : !isNeeded,
        ),
    );
    expect(result.kind).toBe(
      needed.some(({ kind }) => kind === 'unlikely') ? 'agreement' : 'disagreement',
    );
    if (result.kind === 'disagreement')
      expect(questions[Number(result.choice.ambiguity.question)]?.isNeeded).toBe(true);
  });
  await fc.assert(property);
});

it('checks any number of dominant answers at once', async () => {
  const kinds = Array<'dominant'>(90).fill('dominant');
  expect(await compare(kinds, () => false)).toMatchObject({ kind: 'agreement', checks: 1 });
});

it('gives no verdict if the budget ends before the plausible readings do', async () => {
  const kinds = Array<'independent'>(8).fill('independent');
  expect(await compare(kinds, () => false)).toMatchObject({
    kind: 'disagreement',
    trial: null,
    checks: maxReadings,
  });
});
