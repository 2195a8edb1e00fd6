import type { Workload } from '../core/workload/workload.ts';
import { append } from './append.ts';
import { bank } from './bank.ts';
import { counter } from './counter.ts';
import { dht } from './dht.ts';
import { kv } from './kv.ts';
import { kvCas } from './kv-cas.ts';
import { leader } from './leader.ts';
import { lease } from './lease.ts';
import { lock } from './lock.ts';
import { longFork } from './long-fork.ts';
import { maelstromWorkloads } from './maelstrom/index.ts';
import { kvScan, kvTxn } from './ordered-maps.ts';
import { placement } from './placement.ts';
import { monotonic } from './monotonic.ts';
import { queue } from './queue.ts';
import { register } from './register.ts';
import { rw } from './rw.ts';
import { set } from './set.ts';
import { txnListAppend, txnRwRegister } from './transactions.ts';
import { watch } from './watch.ts';
import { writeSkew } from './write-skew.ts';

/** The workloads of the standard phases, by name. `plan/registry/workloads.ts` has all workloads. */
export const standardWorkloads: Readonly<Record<string, Workload>> = {
  register,
  kv,
  rw,
  append,
  set,
  counter,
  lock,
  queue,
  bank,
  placement,
  dht,
  ...Object.fromEntries(maelstromWorkloads.map((workload) => [workload.name, workload])),
  // After Maelstrom's workloads, because its programs run the first compatible one by default.
  [txnListAppend.name]: txnListAppend,
  [txnRwRegister.name]: txnRwRegister,
  [writeSkew.name]: writeSkew,
  [longFork.name]: longFork,
  monotonic,
  lease,
  watch,
  [kvCas.name]: kvCas,
  [kvScan.name]: kvScan,
  [kvTxn.name]: kvTxn,
  leader,
};
