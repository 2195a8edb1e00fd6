import type { OpEvent } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import type { Workload, WorkloadOptions } from '../core/workload/workload.ts';
import { checkedAsRegisters } from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { probeCasRegister } from './probes.ts';
import { type Slot, rotatingKeys } from './rotating-keys.ts';
import { listRegisterCases } from './smoke-cases.ts';

/**
 * Independent registers that many clients read, write and compare-and-set. Every written value is
 * unique, so a read identifies its write and the check stays cheap. Two in five updates are a cas
 * from the last observed value.
 */
export const register: Workload = {
  name: 'register',
  summary: 'read, write and cas on independent registers, checked for linearizability',
  values: 'registers',
  operations: ['read', 'write', 'cas'],
  generator: (options) =>
    rotatingKeys(options, {
      op(slot, fresh, rng) {
        const { key } = slot;
        if (rng.float() < options.readRatio) return { op: 'read', key, value: null };
        if (rng.float() < 0.6) return { op: 'write', key, value: fresh };
        return { op: 'cas', key, value: [guessValue(slot, fresh, options), fresh] };
      },
      seen: getValueAfter,
      preserve: 'write',
    }),
  finalReads: (_, history) => listKeyReads(history),
  probe: probeCasRegister,
  smokeCases: listRegisterCases(['read', 'write', 'cas']),
  ...checkedAsRegisters('cas-register'),
};

/**
 * Returns the value that a cas expects. On a contended key, other writes are always in flight, and
 * the last observed value is gone. So every other cas that follows a write expects that write's
 * value. A simulated run always expects the last observed value.
 */
export function guessValue(
  { seen, previous }: Slot,
  fresh: number,
  { isRealTime }: WorkloadOptions,
): Json {
  return isRealTime === true && previous?.op === 'write' && fresh % 2 === 0 ? previous.value : seen;
}

/** Returns the register's value after a successful operation. */
export function getValueAfter(event: OpEvent): Json {
  return event.op === 'cas' ? ((event.value as readonly Json[])[1] ?? null) : event.value;
}
