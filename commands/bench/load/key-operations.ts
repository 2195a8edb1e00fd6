import type { Mix } from '../../../core/run/bench.ts';
import type { Driver } from '../../../core/system/system.ts';

interface HasOperations {
  readonly driver: Pick<Driver, 'operations'>;
}

/**
 * Returns whether the system is a distributed hash table, whose keys need not behave as registers.
 */
export function isHashTable({ driver: { operations } }: HasOperations): boolean {
  const has = (op: string): boolean => operations.includes(op);
  return ['get', 'put', 'lookup'].every(has) && !['read', 'write'].every(has);
}

/** Returns the system's operation names for reading and writing a key. */
export function keyOperationsOf(system: HasOperations): readonly [read: string, write: string] {
  return isHashTable(system) ? ['get', 'put'] : ['read', 'write'];
}

/** Whether the load has scans, and the client has a request for them. Otherwise a scan is a sequence of reads. */
export function sendsScans({ driver }: HasOperations, { shares }: Mix): boolean {
  return 'scan' in shares && driver.operations.includes('scan');
}
