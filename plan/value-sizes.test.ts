import { expect, it } from 'vitest';
import type { Plan } from '../core/run/run.ts';
import type { Workload } from '../core/workload/workload.ts';
import { createTraits } from '../core/system/defaults.ts';
import { createCustomWorkload } from '../workloads/custom-workload.ts';
import { getBundledParts } from './registry/parts.ts';
import { formatValueSizes } from './declared-sizes.ts';
import { planValueSizes } from './value-sizes.ts';

function createParts(workload: string, valueSizes?: readonly number[]) {
  const parts = getBundledParts(workload, 'raft');
  return { ...parts, system: { ...parts.system, traits: createTraits({ valueSizes }) } };
}

it('uses the declared sizes for registers only, unless the flag says none', () => {
  const declared = createParts('kv', [0, 50]);
  expect(planValueSizes(declared, { seed: 1 })).toEqual({ valueSizes: [0, 50] });
  expect(planValueSizes(createParts('set', [0, 50]), { seed: 1 })).toEqual({});
  expect(planValueSizes(declared, { seed: 1, valueSizes: ['none'] })).toEqual({});
  expect(
    formatValueSizes({ workload: 'kv' } as Plan, declared.system, () => declared.workload),
  ).toBe('none');
});

it('lets seeds choose between numbers and several limits of the accepted sizes', () => {
  const choices = { swarm: 'wide', acceptedSizes: [0, 16, 300, 5000] };
  const drawn = Array.from({ length: 40 }, (_, seed) =>
    planValueSizes(createParts('rw'), { ...choices, seed }).valueSizes?.join(),
  );
  expect(new Set(drawn)).toEqual(new Set([undefined, '0,16', '0,16,300', '0,16,300,5000']));
});

it.each([
  ['some sizes', ['0,16', '0,16,300', '0,16,300,5000']],
  ['all sizes', ['0,16,300,5000']],
] as const)('gives texts to every seed of a profile that asks for %s', (texts, expected) => {
  const choices = { swarm: 'wide', acceptedSizes: [0, 16, 300, 5000], texts };
  const drawn = Array.from({ length: 40 }, (_, seed) =>
    planValueSizes(createParts('rw'), { ...choices, seed }).valueSizes?.join(),
  );
  expect(new Set(drawn)).toEqual(new Set(expected));
});

it('uses measured sizes only in a swarm, so that the command of a seed without texts sends none', () => {
  expect(planValueSizes(createParts('rw'), { seed: 1, acceptedSizes: [0, 16] })).toEqual({});
});

it.each([
  ['rw', '1k', /numbers of bytes up to/],
  ['rw', '2000000', /numbers of bytes up to/],
  ['counter', '16', /one of the workloads register/],
  ['set', '0', /size 0 only/],
])('rejects --value-sizes for %s with %s', (workload, size, message) => {
  expect(() => planValueSizes(createParts(workload), { seed: 1, valueSizes: [size] })).toThrow(
    message,
  );
});

it('gives sizes to a custom workload only if it declares its values', () => {
  const { system } = createParts('rw', [0, 50]);
  const definition = {
    name: 'own',
    operations: { put: 1, get: null },
    reads: ['get'],
    finalState: () => true,
  };
  const plan = (values: Pick<Workload, 'values'>, valueSizes?: readonly string[]) =>
    planValueSizes(
      { system, workload: createCustomWorkload({ ...definition, ...values }) },
      { seed: 1, valueSizes },
    );
  expect(plan({ values: 'registers' })).toEqual({ valueSizes: [0, 50] });
  expect(plan({ values: 'items' }, ['300'])).toEqual({ valueSizes: [300] });
  expect(plan({})).toEqual({});
  expect(() => plan({}, ['300'])).toThrow('declare its `values`');
});
