import { afterEach, expect, it } from 'vitest';
import { forgetSecrets, maskSecrets } from '../../../core/secrets/mask.ts';
import { mergeHeaders, resolveHeaders } from './http-headers.ts';

afterEach(forgetSecrets);

const request = { method: 'PUT', url: 'http://127.0.0.1/kv/7', body: 'x9Kq2Zw7Lp4M', args: {} };

it('merged headers have those of both, whether they are fixed or computed', () => {
  const others = { 'x-tenant': 'a', accept: 'text/plain' };
  const preferred = { accept: 'text/csv' };
  for (const each of [others, () => others]) {
    const merged = resolveHeaders(mergeHeaders(each, preferred), request);
    expect(merged).toEqual({ 'x-tenant': 'a', accept: 'text/csv' });
  }
});

it('a renewed token is masked, also after many signatures', () => {
  let count = 0;
  const headers = () => ({
    'X-Signature': `signed-${count++}`,
    Authorization: count > 200 ? 'Bearer renewed-17' : 'Bearer initial-17',
  });
  while (count <= 200) resolveHeaders(headers, request);
  expect(maskSecrets('initial-17 expired, got renewed-17')).toBe('*** expired, got ***');
});

it('a generated value is masked in any header, unless it repeats the request', () => {
  const headers = { 'X-Tenant': 'r4Tb8Vn1Qs6H', 'X-Body': request.body, 'X-Line': 'PUT /kv/7' };
  resolveHeaders(() => headers, request);
  expect(maskSecrets(Object.values(headers).join(' '))).toBe('*** x9Kq2Zw7Lp4M PUT /kv/7');
});
