import { expect, it } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import { splitFlatMap } from './flat-map.ts';
import { createEdnParser } from './parse.ts';

it('parses randomly damaged flat maps as the general parser does', () => {
  const rng = rngOf(1);
  const parse = createEdnParser();
  const where = { file: 'history.edn', line: 1 };
  const values = ['nil', '-7', '90071992547409931', ':final?', '":a 1, }"', '""', '[1 nil :b]'];
  const insertions = ['', ...Array.from('01-.:;#_"\\[]{}, \nnN')];
  let flat = 0;
  for (let round = 0; round < 5_000; round++) {
    const intact = `{:type :ok, :value ${rng.pick(values)} :key ${rng.pick(values)}}`;
    const at = rng.int(0, intact.length);
    const text = intact.slice(0, at) + rng.pick(insertions) + intact.slice(at + rng.int(0, 1));
    if (splitFlatMap(text) === null) continue;
    flat++;
    // A leading space bypasses the fast path.
    expect(parse(text, where), text).toEqual(parse(` ${text}`, where));
  }
  expect(flat).toBeGreaterThan(500);
});
