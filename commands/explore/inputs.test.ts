import { expect, it } from 'vitest';
import { formatCommand } from './inputs.ts';

it('the command of an exploration has its file, settings and durations', () => {
  const inputs = { file: 'my shop.ts', settings: { lock: 'off' }, durations: { timeout: '9s' } };
  expect(formatCommand(inputs)).toBe("dtest explore 'my shop.ts' --set lock=off --timeout 9s");
});
