import type { Workload } from '../core/workload/workload.ts';
import { checkedAsRegisters } from './checked-by.ts';
import { listKeyReads } from './final-reads.ts';
import { probeRegister } from './probes.ts';
import { mixReadsWith } from './rotating-keys.ts';
import { listRegisterCases } from './smoke-cases.ts';

/** Registers for services without compare-and-set. Every written value is unique. */
export const rw: Workload = {
  name: 'rw',
  summary: 'read and write on independent registers, checked for linearizability',
  values: 'registers',
  operations: ['read', 'write'],
  generator: mixReadsWith('write', { isPreserved: true }),
  finalReads: (_, history) => listKeyReads(history),
  probe: probeRegister,
  smokeCases: listRegisterCases(['read', 'write']),
  ...checkedAsRegisters('register'),
};
