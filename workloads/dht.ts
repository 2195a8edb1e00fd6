import { atRest, dht as dhtChecker } from '../checkers/dht.ts';
import type { Workload } from '../core/workload/workload.ts';
import { listKeyReads } from './final-reads.ts';
import { rotatingKeys } from './rotating-keys.ts';

/** A hash table has many keys across its nodes, with few operations on each. */
const maxOpsPerKey = 20;

/** The fraction of reads that only look up the key's owner. */
const lookupShare = 0.2;

/**
 * Puts, gets and lookups under churn. A hash table guarantees little during churn, so its
 * guarantees are checked by the final reads on every node.
 */
export const dht: Workload = {
  name: 'dht',
  summary: 'put, get and lookup under churn; every node must eventually find every key',
  operations: ['put', 'get', 'lookup'],
  reads: ['get', 'lookup'],
  defaultFaults: ['kill', 'membership'],
  generator: (options) =>
    rotatingKeys(
      { ...options, opsPerKey: Math.min(options.opsPerKey, maxOpsPerKey) },
      {
        op({ key }, fresh, rng) {
          if (rng.float() >= options.readRatio) return { op: 'put', key, value: fresh };
          return { op: rng.float() < lookupShare ? 'lookup' : 'get', key, value: null };
        },
      },
    ),
  // The value marks the reads as issued at rest, so that the checker may expect more of them.
  finalReads: (_, history) =>
    listKeyReads(history, ['get', 'lookup']).map((read) => ({
      ...read,
      op: { ...read.op, value: atRest },
    })),
  checker: ({ nodes }) => dhtChecker(nodes === undefined ? {} : { nodes }),
};
