import { expect, it } from 'vitest';
import { rngOf } from '../core/math/rng.ts';
import { register } from './register.ts';

it.each([true, false])(
  'every update is a write of a new key if a fault is aimed: %s',
  (isAimed) => {
    const faults = { injected: 1, healed: 0 };
    const context = { timeNs: 0, free: [0], workers: 1, rng: rngOf(1), faults, isAimed };
    const options = { keys: 2, concurrency: 1, opsPerKey: 200, readRatio: 0 };
    let generator = register.generator(options);
    const writtenKeys = new Set();
    for (let count = 0; count < 20; count++) {
      const next = generator.next(context);
      if (next.kind !== 'op') throw new Error('expected an operation');
      if (next.draw.op.op === 'write') writtenKeys.add(next.draw.op.key);
      generator = next.then;
    }
    expect(writtenKeys.size === 20).toBe(isAimed);
  },
);
