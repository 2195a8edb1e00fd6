import type { Node } from './cluster.ts';

/** A node whose CPU usage dtest can measure and confine from outside its processes. */
export interface CpuControl {
  /**
   * Returns the user and system time of all its processes since the node last started, or null if
   * it is not running.
   */
  readCpuTimeMs(): Promise<number | null>;
  /** Restricts the node to these logical CPUs, also after a restart. Rejects if it cannot. */
  pinToCpus(cpus: readonly number[]): Promise<void>;
}

/** Returns whether dtest can measure and confine the node's CPU usage. */
export function hasCpuControl(node: Node): node is Node & CpuControl {
  return 'readCpuTimeMs' in node;
}
