import { expect, it } from 'vitest';
import { compileEagerly } from './compile-eagerly.js';

const source = `
export const results = [double(2), new Counter().next(), ...create().take([1, 2]), ...count()];
function double(value) { return value * 2; }
function Counter() { this.next = () => () => 1; }
export function create() {
  return { factor: 3, take(values) { return values.map((value) => value * this.factor); } };
}
function* count() { yield 7; }
`;

async function load(code: string): Promise<string> {
  const url = `data:text/javascript,${encodeURIComponent(code)}`;
  const { results } = (await import(url)) as { results: readonly unknown[] };
  return JSON.stringify(results);
}

it('parenthesizes the functions of matching modules without changing their behavior', async () => {
  const { transform } = compileEagerly('/dist', /^hot\//);
  const code = transform(source, '/dist/hot/module.js') ?? '';
  expect(code.match(/\(function/g)).toHaveLength(5);
  expect(await load(code)).toBe(await load(source));
  expect(transform(source, '/dist/cold/module.js')).toBeNull();
});
