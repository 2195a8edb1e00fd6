import type { FaultActions } from '../../core/system/system.ts';

/** The hooks that each kind of fault needs for injection and healing. */
const requiredHooks: Readonly<Record<string, readonly (keyof FaultActions)[]>> = {
  kill: ['kill', 'start'],
  pause: ['pause', 'resume'],
  partition: ['cut'],
};

/**
 * Returns a clause that says why a fault cannot be injected into an existing cluster, or null if it
 * can.
 */
export function explainUnsupportedFault(fault: string, actions: FaultActions): string | null {
  const needed = requiredHooks[fault];
  if (needed === undefined) return 'it needs a cluster that dtest has started itself';
  const missing = needed.filter((name) => actions[name] === undefined);
  if (missing.length === 0) return null;
  return `this is an existing cluster, and its file does not say how to ${missing.join(' and ')} its ${fault === 'partition' ? 'links' : 'nodes'}`;
}
