import { join } from 'node:path';
import { type ApiDefinition, defineSystem } from '../../index.ts';

const directory = import.meta.dirname;

/** It has no races unless `api` has an `accept` of its own, because they would make most tests much longer. */
export function defineTickets(args: readonly string[], api: Partial<ApiDefinition> = {}) {
  const program = ['/usr/bin/python3', '-S', join(directory, 'tickets.py')];
  return defineSystem({
    name: 'tickets',
    nodes: 1,
    api: { description: join(directory, 'tickets.yaml'), accept: ['[*, *]'], ...api },
    command: ({ address, dataDir }) => [...program, address, dataDir, ...args],
  });
}

export default defineTickets(['none']);
