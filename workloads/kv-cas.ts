import type { Workload } from '../core/workload/workload.ts';
import { checkedAsRegisters } from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { probeCasRegister } from './probes.ts';
import { getValueAfter, guessValue } from './register.ts';
import { rotatingKeys } from './rotating-keys.ts';

/**
 * Registers that are also deleted. A cas expects the last value that the key had, even after its
 * deletion, which exposes a store that skips the comparison if the key is absent.
 */
export const kvCas: Workload = {
  name: 'kv-cas',
  summary: 'read, write, cas and delete on independent keys, checked for linearizability',
  values: 'registers',
  operations: ['read', 'write', 'cas', 'delete'],
  generator: (options) =>
    rotatingKeys(options, {
      op(slot, fresh, rng) {
        const { key } = slot;
        if (rng.float() < options.readRatio) return { op: 'read', key, value: null };
        const choice = rng.float();
        if (choice < 0.4) return { op: 'write', key, value: fresh };
        if (choice < 0.8)
          return { op: 'cas', key, value: [guessValue(slot, fresh, options), fresh] };
        return { op: 'delete', key, value: null };
      },
      seen: (event, before) => (event.op === 'delete' ? before : (getValueAfter(event) ?? before)),
      preserve: 'write',
    }),
  finalReads: (_, history) => listKeyReads(history),
  probe: probeCasRegister,
  ...checkedAsRegisters('kv'),
};
