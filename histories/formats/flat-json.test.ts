import { describe, expect, it } from 'vitest';
import type { JsonObject } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';
import { FlatJsonParser } from './flat-json.ts';
import { readJsonRecords } from './json-records.ts';
import { parseJson } from '../json.ts';

const formatLine = (value: string): string => `{"process":1,"value":${value},"time":7}`;

function parseAfterLearning(example: string, line: string): JsonObject | undefined {
  const parser = new FlatJsonParser();
  for (let count = 0; count < 1_000; count++) {
    parser.learn(example, JSON.parse(example) as JsonObject);
  }
  return parser.parse(`{}\n${line}\n{}`, 3, 3 + line.length);
}

const flatValues = [
  ...['0', '-12', '2147483648', '999999999999999', 'null', 'true', 'false'],
  ...['""', '"a,]} b"', '[]', '[1,"x",null]', '[false, -3]'],
];
const otherValues = ['-0', '1.5', '1e3', '9007199254740993', '"a\\"b"', '"é"', '[[1]]', '{"a":1}'];
const invalidValues = ['01', '00', 'nulls', '-', '[1,]', '"a\tb"', 'nul', '', '1}'];

describe('FlatJsonParser', () => {
  it.each(flatValues)('parses the value %s as JSON.parse does', (value) => {
    const line = formatLine(value);
    expect(parseAfterLearning(formatLine('1'), line)).toEqual(JSON.parse(line));
  });

  it.each([...otherValues, ...invalidValues])('declines the value %s', (value) => {
    expect(parseAfterLearning(formatLine('1'), formatLine(value))).toBeUndefined();
  });

  it('parses lines with a space after each separator', () => {
    expect(parseAfterLearning('{"a": 1, "b": 2}', '{"a": "x", "b": 3}')).toEqual({ a: 'x', b: 3 });
  });

  it.each(['{"a":1,"b":2}', '{"b":1}', '{"a":1}x'])('declines the different line %s', (line) => {
    expect(parseAfterLearning('{"a":1}', line)).toBeUndefined();
  });

  it.each(['{"__proto__":null}', '{"a.b":1}', '{"a\\"":1}'])('does not compile %s', (line) => {
    expect(parseAfterLearning(line, line)).toBeUndefined();
  });

  it('agrees with JSON.parse on randomly damaged lines, or declines them', () => {
    const rng = rngOf(1);
    const parser = new FlatJsonParser();
    const sample = formatLine('1');
    for (let count = 0; count < 1000; count++)
      parser.learn(sample, JSON.parse(sample) as JsonObject);
    const insertions = ['', ...Array.from('0123456789-.e"\\[]{},: nté')];
    let accepted = 0;
    for (let round = 0; round < 5000; round++) {
      const intact = formatLine(rng.pick([...flatValues, ...otherValues]));
      const at = rng.int(0, intact.length);
      const line = intact.slice(0, at) + rng.pick(insertions) + intact.slice(at + rng.int(0, 1));
      const parsed = parser.parse(line, 0, line.length);
      if (parsed === undefined) continue;
      accepted++;
      expect(parsed, line).toEqual(JSON.parse(line));
    }
    expect(accepted).toBeGreaterThan(100);
  });

  it.each(['\n', '\r\n'])('does not change the records of a file with %j line ends', (end) => {
    const values = [...flatValues, ...otherValues];
    const lines = Array.from({ length: 12_000 }, (_, index) =>
      formatLine(index % 50 === 7 ? (values[(index - 7) / 50] ?? `${index}`) : `"v${index}"`),
    );
    const chunks = lines.join(end).match(/[^]{1,500}/g) ?? [];
    const records = [...readJsonRecords(chunks, { file: 'history.jsonl' })];
    expect(records.map(({ fields }) => fields)).toEqual(lines.map((line) => parseJson(line)));
  });
});
