import type { Workload } from '../../core/workload/workload.ts';
import { register, getValueAfter } from '../register.ts';
import { rotatingKeys } from '../rotating-keys.ts';
import { listRegisterCases } from '../smoke-cases.ts';

// Maelstrom's programs store numbers only.
const { values: _values, ...numericRegister } = register;

/**
 * The registers of Maelstrom's `lin-kv`. No cas expects null: an absent key is an error there, and
 * programs in typed languages parse only integers.
 */
export const linKv: Workload = {
  ...numericRegister,
  name: 'lin-kv',
  summary: 'read, write and cas on keys, checked for linearizability',
  dialect: 'maelstrom',
  defaultFaults: ['partition', 'pause'],
  smokeCases: (options) =>
    listRegisterCases(register.operations)(options).filter(({ steps }) =>
      steps.every(({ ifRefused }) => ifRefused === undefined),
    ),
  generator: (options) =>
    rotatingKeys(options, {
      op({ key, seen }, fresh, rng) {
        if (rng.float() < options.readRatio) return { op: 'read', key, value: null };
        const isWrite = rng.float() < 0.6;
        if (isWrite || seen === null) return { op: 'write', key, value: fresh };
        return { op: 'cas', key, value: [seen, fresh] };
      },
      seen: getValueAfter,
      preserve: 'write',
    }),
};
