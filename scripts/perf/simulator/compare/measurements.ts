import type { BugSearch } from '../../../bugs/search.ts';
import type { Checkout, RunRequest } from './checkout.ts';

/**
 * Simulates each run in every checkout before the next run, so that changes of the machine's load
 * affect all alike. Returns the events per CPU second of each checkout.
 */
export async function measureEventRates(
  checkouts: readonly Checkout[],
  requests: readonly RunRequest[],
): Promise<readonly number[]> {
  const totals = checkouts.map((checkout) => ({ checkout, events: 0, cpuMs: 0 }));
  for (const request of requests) {
    for (const total of totals) {
      const { events, cpuMs, outcome } = await total.checkout.simulate(request);
      if (outcome === 'broken') {
        throw new Error(`expected a verdict, got an exception in ${JSON.stringify(request)}`);
      }
      total.events += events;
      total.cpuMs += cpuMs;
    }
  }
  return totals.map(({ events, cpuMs }) => (1000 * events) / cpuMs);
}

export interface DetectionLimits {
  readonly firstSeed: number;
  readonly maxCpuMs: number;
}

/**
 * Searches for a bug in all checkouts, alternating between them after each seed. Returns the CPU
 * time of each up to its first invalid run, or Infinity if that exceeds the limit.
 */
export async function measureDetectionMs(
  checkouts: readonly Checkout[],
  search: BugSearch,
  { firstSeed, maxCpuMs }: DetectionLimits,
): Promise<readonly number[]> {
  const states = checkouts.map((checkout) => ({ checkout, cpuMs: 0, isDetected: false }));
  let open = states;
  for (let seed = firstSeed; open.length > 0; seed++) {
    for (const state of open) {
      const { cpuMs, outcome } = await state.checkout.simulate({ search, seed });
      state.cpuMs += cpuMs;
      state.isDetected = outcome === 'invalid';
    }
    open = open.filter(({ cpuMs, isDetected }) => !isDetected && cpuMs < maxCpuMs);
  }
  return states.map(({ cpuMs, isDetected }) =>
    isDetected && cpuMs <= maxCpuMs ? cpuMs : Infinity,
  );
}
