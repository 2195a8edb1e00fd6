import type { Rng } from '../../../core/math/rng.ts';
import { lastWriteWinsStore } from './last-write-wins.ts';
import { linearizableStore, timestampOracle } from './linearizable.ts';
import { sequentialStore } from './sequential.ts';
import type { Service } from './service.ts';

/** Starts Maelstrom's services, keyed by the name to which nodes send requests. */
export function startServices(rng: Rng): ReadonlyMap<string, Service> {
  return new Map([
    ['lin-kv', linearizableStore()],
    ['seq-kv', sequentialStore(rng.split('seq-kv'))],
    ['lww-kv', lastWriteWinsStore(rng.split('lww-kv'))],
    ['lin-tso', timestampOracle()],
  ]);
}
