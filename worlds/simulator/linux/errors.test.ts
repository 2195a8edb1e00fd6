import { expect, it } from 'vitest';
import { formatRefusal } from './errors.ts';

it.each([
  ['a goroutine that computes or spins without ever blocking', 'block or sleep'],
  ['a thread that spins or computes for 10 s without a system call', 'block or sleep'],
  ['the file /proc/spins', 'use --world local'],
])('the refusal of %s first advises to %s', (what, advice) => {
  expect(formatRefusal(what, 'n1')).toContain(`which n1 needs; ${advice}`);
});
