import { execa } from 'execa';
import { join } from 'node:path';
import type { Validity } from '../../../core/verdict/verdict.ts';
import type { HistoryOptions } from '../histories/history-options.ts';

export interface Measurement {
  readonly valid: Validity;
  readonly summary: string;
  /** The algorithms that decided the verdict. */
  readonly algorithms: string;
  /** User and system time of the whole process during the check. */
  readonly cpuMs: number;
  /** CPU time to minimize and explain a violation afterwards. */
  readonly evidenceMs: number;
  /** Peak resident memory during the check, above that of the loaded history. */
  readonly peakMb: number;
}

/** A history of a million transactions takes several gigabytes. */
const heapMb = 12_288;

/**
 * Checks a generated history in a new process, so that neither memory nor compiled code is shared
 * with another measurement. Throws if the verdict is wrong.
 */
export async function measureCheck(options: HistoryOptions): Promise<Measurement> {
  const { stdout } = await execa(process.execPath, [
    '--expose-gc',
    `--max-old-space-size=${heapMb}`,
    join(import.meta.dirname, 'check-process.ts'),
    JSON.stringify(options),
  ]);
  const measurement = JSON.parse(stdout) as Measurement;
  const { valid, summary } = measurement;
  const expected = options.mutation === undefined ? 'valid' : 'invalid';
  if (valid === expected) return measurement;
  throw new Error(
    `expected ${JSON.stringify(options)} to be ${expected}, got ${valid}: ${summary}`,
  );
}
