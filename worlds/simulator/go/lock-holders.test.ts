// cspell:ignore rwmutex
import { expect, it } from 'vitest';
import type { ThreadStack } from '../../../core/simulation/stacks.ts';
import { addLockHolders } from './lock-holders.ts';

function createStack(id: string, waitsForLock: boolean, ...locations: string[]): ThreadStack {
  const frames = locations.map((location) => ({ name: 'f', location, origin: 'own' as const }));
  return { id, state: '', waitsForLock, frames };
}

it.each([
  [
    'a goroutine that came later and overtook it',
    [createStack('1', true, 'a.go:5'), createStack('2', false, 'a.go:9')],
    ['0xa of goroutine 1 at a.go:5', '0xa of goroutine 2 at a.go:8'],
    [{ id: '2', takenAt: 'a.go:8' }, undefined],
  ],
  [
    'itself, if it takes its own lock again',
    [createStack('1', true, 'a.go:5')],
    ['0xa of goroutine 1 at a.go:5', '0xa of goroutine 1 at a.go:5'],
    [{ id: '1', takenAt: 'a.go:5' }],
  ],
  [
    'the reader that keeps a writer out',
    [createStack('1', true, 'sync/rwmutex.go:155', 'a.go:5')],
    [
      '0xb of goroutine 7 at a.go:2',
      '0xb of goroutine 1 at a.go:5',
      '0xa of goroutine 1 at sync/rwmutex.go:150',
    ],
    [{ id: '7', takenAt: 'a.go:2' }],
  ],
  [
    'no other waiter, and no holder of another lock',
    [createStack('1', true, 'a.go:5'), createStack('2', true, 'a.go:5')],
    [
      '0xc of goroutine 3 at a.go:1',
      '0xa of goroutine 1 at a.go:5',
      '0xa of goroutine 2 at a.go:5',
    ],
    [undefined, undefined],
  ],
])('a goroutine at a lock waits for %s', (_, stacks, locks, holders) => {
  const output = locks.map((line) => `\nlock ${line}\n`).join('');
  expect(addLockHolders(stacks, output).map(({ lockHolder }) => lockHolder)).toEqual(holders);
});
