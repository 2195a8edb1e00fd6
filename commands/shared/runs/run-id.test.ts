import { expect, it } from 'vitest';
import { createRunId } from './run-id.ts';

it('runs with one name that start in the same millisecond have different IDs', () => {
  const [one, other] = [1, 2].map(() => createRunId('set-My App', '2026-01-02T03-04-05.678'));
  expect(one).toMatch(/^set-my-app-2026-01-02t03-04-05-678-[0-9a-f]+$/);
  expect(one).not.toBe(other);
});
