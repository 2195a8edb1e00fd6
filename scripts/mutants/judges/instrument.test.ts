import { expect, it } from 'vitest';
import { applyMutation } from '../operators.ts';
import { listMutantsOfFile } from './draw.ts';
import { addProbes } from './instrument.ts';

const source = `export function judge(a, b) {
  const seen = [];
  if (a < b && (a === 1 || b !== 2)) return [a + 1];
  if (a > 1) seen.push(Math.min(a, b - 1));
  return [seen, a > 0 && { b }];
}`;
const probeSource = `export const triggered = new Set();
export function probe(id, harmlessValue, value) {
  if (harmlessValue === undefined || value !== harmlessValue) triggered.add(id);
  return value;
}`;
const inputs = [0, 1, 2, 3].flatMap((a) => [0, 1, 2, 3].map((b) => [a, b] as const));

function toUrl(text: string): string {
  return `data:text/javascript,${encodeURIComponent(text)}`;
}

async function loadJudge(text: string): Promise<(a: number, b: number) => unknown> {
  return ((await import(toUrl(text))) as { judge: () => unknown }).judge;
}

it('probes change no result, and a mutant that they do not report changes none either', async () => {
  const mutants = listMutantsOfFile('judge.ts', source);
  const { triggered } = (await import(toUrl(probeSource))) as { triggered: Set<string> };
  const original = await loadJudge(source);
  const probed = await loadJudge(addProbes(source, mutants, toUrl(probeSource)));
  let comparisons = 0;
  for (const input of inputs) {
    triggered.clear();
    expect(probed(...input)).toEqual(original(...input));
    for (const mutant of mutants.filter(({ id }) => !triggered.has(id))) {
      const mutated = await loadJudge(applyMutation(source, mutant));
      expect(mutated(...input), mutant.replacement).toEqual(original(...input));
      comparisons++;
    }
  }
  expect(comparisons).toBeGreaterThan(inputs.length);
});
