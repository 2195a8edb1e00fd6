import type { GuestMemory } from './guest-memory.ts';

const setTracer = 0x59_61_6d_61;

/**
 * Lets a child of dtest attach to a process that waits for its turn, which Yama otherwise forbids on
 * Ubuntu. Returns the real ID of the process.
 */
export function allowDebugger(memory: GuestMemory): number {
  memory.execute('prctl', setTracer, process.pid);
  return memory.execute('getpid');
}
