import type { Workload } from '../core/workload/workload.ts';
import { checkedAsRegisters } from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { probeRegister } from './probes.ts';
import { rotatingKeys } from './rotating-keys.ts';
import { listRegisterCases } from './smoke-cases.ts';

/**
 * Independent keys that are written and deleted. Reading a deleted value exposes a replica that
 * missed the deletion, which writes alone would never show. Every written value is unique.
 */
export const kv: Workload = {
  name: 'kv',
  summary: 'read, write and delete on independent keys, checked for linearizability',
  values: 'registers',
  operations: ['read', 'write', 'delete'],
  generator: (options) =>
    rotatingKeys(options, {
      op({ key }, fresh, rng) {
        if (rng.float() < options.readRatio) return { op: 'read', key, value: null };
        if (rng.float() < 0.6) return { op: 'write', key, value: fresh };
        return { op: 'delete', key, value: null };
      },
      preserve: 'write',
    }),
  finalReads: (_, history) => listKeyReads(history),
  probe: probeRegister,
  smokeCases: listRegisterCases(['read', 'write', 'delete']),
  ...checkedAsRegisters('kv'),
};
