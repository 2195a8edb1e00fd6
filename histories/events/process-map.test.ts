import { expect, it } from 'vitest';
import { ProcessMap } from './process-map.ts';

it.each([0, 65_535, 65_536, -1, 2 ** 40])(
  'stores and removes the entry of process %d',
  (process) => {
    const map = new ProcessMap<string>();
    map.set(process, 'own');
    map.set(process + 1, 'next');
    expect(map.get(process)).toBe('own');
    map.delete(process);
    expect([map.get(process), map.get(process + 1)]).toEqual([undefined, 'next']);
  },
);
