import { expect, it } from 'vitest';
import { eventually } from '../../core/testing/eventually.ts';
import { pollAfterMessage } from './busy-poll.ts';

const countImmediates = () =>
  process.getActiveResourcesInfo().filter((name) => name === 'Immediate').length;

it('polls once for a burst of messages, and stops after it', async () => {
  const before = countImmediates();
  for (let message = 0; message < 1000; message++) pollAfterMessage();
  expect(countImmediates()).toBe(before + 1);
  await eventually('the end of the polling', () => countImmediates() <= before);
});
