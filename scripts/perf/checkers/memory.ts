import { readFileSync, writeFileSync } from 'node:fs';

/**
 * Starts tracking how far this process's peak memory rises from now on. Linux can reset the peak
 * (proc(5), `clear_refs`), which excludes earlier loading; on other systems, a check that needs
 * less memory than loading reports 0.
 */
export function watchPeakMemory(): () => number {
  const peakMb = tryResetPeak() ? highWaterMb : maxResidentMb;
  const startMb = peakMb();
  return () => Math.max(0, peakMb() - startMb);
}

/** Collects garbage, so that earlier allocations do not affect the measurement. */
export function collectGarbage(): void {
  if (globalThis.gc === undefined) throw new Error('expected node --expose-gc, got none; add it');
  // The `last-resort` flavor also returns empty pages to the operating system.
  globalThis.gc({ type: 'major', execution: 'sync', flavor: 'last-resort' });
}

function tryResetPeak(): boolean {
  try {
    writeFileSync('/proc/self/clear_refs', '5');
    return true;
  } catch {
    return false;
  }
}

/** Returns the peak resident memory, which equals the current value right after a reset. */
function highWaterMb(): number {
  const match = /^VmHWM:\s*(\d+) kB$/m.exec(readFileSync('/proc/self/status', 'utf8'));
  if (match === null) throw new Error('expected VmHWM in /proc/self/status, got none');
  return Number(match[1]) / 1024;
}

function maxResidentMb(): number {
  return process.resourceUsage().maxRSS / 1024;
}
