import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { Placeholders } from './placeholders.ts';

const create = () => new Placeholders(['/tmp/a1b2c3d4e5']);
const digest = (seed: number, encoding: 'hex' | 'base64' | 'base64url') =>
  createHash('sha256').update(`${seed}`).digest(encoding);

it.each(['hex', 'base64', 'base64url'] as const)('a token in %s is hidden', (encoding) => {
  for (let seed = 0; seed < 1000; seed++) {
    const token = digest(seed, encoding).slice(0, 32);
    expect(create().hide(token).replace('<gen1>', '').length, token).toBeLessThan(12);
  }
});

it('equal strings get equal placeholders, also within a path and if they are cut off', () => {
  const [one = '', other] = [1, 2].map((seed) => digest(seed, 'hex'));
  expect(create().hide(`'${one}' /reset/${other}/confirm ${one.slice(0, 20)}…`)).toBe(
    "'<gen1>' /reset/<gen2>/confirm <gen1>…",
  );
});

it.each([
  'SELECT "t0"."emailVerifiedAt" FROM oauth2_application COLLATE utf8mb4_unicode_520_ci',
  'POST /api/v1/orders/1234567890/line-items',
  '2031-04-05T06:07:08.123456Z 1932876543210 127.0.0.1:5432',
  'UnhandledPromiseRejectionWarning: read ECONNRESET at TCP.onStreamRead',
  'HTTPConnectionPool SQLIntegrityConstraintViolationException',
  'at file:///tmp/a1b2c3d4e5/server.js:1:2',
])('ordinary text stays: %s', (text) => {
  expect(create().hide(text)).toBe(text);
});
