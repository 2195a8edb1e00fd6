import { join } from 'node:path';
import { type ApiDefinition, defineSystem } from '../../index.ts';

const directory = import.meta.dirname;

export function defineCounters(bug: string, api: Partial<ApiDefinition> = {}) {
  const program = ['/usr/bin/python3', '-S', join(directory, 'counters.py')];
  return defineSystem({
    name: 'counters',
    nodes: 1,
    inMemory: true,
    api: { description: join(directory, 'counters.http'), ...api },
    command: ({ address }) => [...program, address, bug],
  });
}
