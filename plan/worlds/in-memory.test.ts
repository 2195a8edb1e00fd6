import { expect, it } from 'vitest';
import { defineSystem, http } from '../../index.ts';
import { createSystemFromDefinition } from '../../systems/custom/load.ts';
import { whyFaultErasesMemory } from './in-memory.ts';

it.each([
  ['kill:one', null],
  ['kill:minority', null],
  ['kill:majority', expect.stringContaining('only a minority may be killed')],
  ['kill:all', expect.stringContaining('only a minority may be killed')],
])('a system in memory that survives kills may lose only a minority: %s', async (fault, reason) => {
  const system = await createSystemFromDefinition(
    defineSystem({
      name: 'cache',
      command: 'server',
      client: http({ read: 'GET /{key}', write: 'PUT /{key} {value}' }),
      inMemory: true,
      mustSurvive: ['kill'],
    }),
  );
  expect(whyFaultErasesMemory(system, fault)).toEqual(reason);
});
