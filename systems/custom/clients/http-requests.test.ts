import { describe, expect, it } from 'vitest';
import {
  type HttpRequest,
  extractValues,
  renderRequest,
  http,
  parseRequest,
} from './http-requests.ts';

const words = { key: 'a/b "c"', value: { text: 'é "x"' }, from: null, to: 3 };

describe('a request template', () => {
  it.each([
    ['GET /kv/{key}', '/kv/a%2Fb%20%22c%22', undefined],
    [
      'PUT /kv {"k": "{key}", "v": {value}}',
      '/kv',
      '{"k": "a/b \\"c\\"", "v": {"text":"é \\"x\\""}}',
    ],
    ['POST /cas?from={from} [{from},{to}]', '/cas?from=null', '[null,3]'],
    ['PUT /kv {value}', '/kv', '{"text":"é \\"x\\""}'],
  ])('%s has its placeholders substituted', (text, path, body) => {
    const whole = renderRequest(parseRequest(text), words);
    expect(whole).toEqual({ path, body });
    if (body !== undefined) JSON.parse(body);
  });

  it('decodes the value of a counter, which it never sends', () => {
    const { requests } = http({ increment: 'POST /{key} -> n', read: 'GET /{key} -> n' });
    expect(extractValues({ n: '7' }, requests.read!)).toEqual([7]);
  });

  it('decodes a value that it sent as a string', () => {
    const request = parseRequest('PUT /kv/{key} {"value": "{value}"} -> value');
    expect(extractValues({ value: '7' }, request)).toEqual([7]);
    expect(extractValues({ value: '7' }, parseRequest('GET /kv -> value'))).toEqual(['7']);
    const { requests } = http({ read: 'GET /kv/{key}', write: 'PUT /kv/{key} "{value}"' });
    expect(requests.read && extractValues('7', requests.read)).toEqual([7]);
  });

  it.each([
    ['FETCH /kv', 'expected a request such as "GET /kv/{key} -> value", got "FETCH /kv"'],
    ['GET kv', 'expected a request such as'],
    ['GET /kv/{name}', '{unique}, {numericKey}, got {name}'],
  ])('is rejected as %s', (text, words) => {
    expect(() => http({ read: text as HttpRequest })).toThrow(words);
  });
});
