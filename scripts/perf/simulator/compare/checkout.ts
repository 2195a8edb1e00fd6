import { fork } from 'node:child_process';
import { entryUrl } from '../../../../core/entry-point.ts';
import type { Validity } from '../../../../core/verdict.ts';
import type { BugSearch } from '../../../bugs/search.ts';

/** One simulation: `dtest run` arguments and a seed. */
export interface RunRequest {
  readonly search: BugSearch;
  readonly seed: number;
}

export interface RunMeasurement {
  /** The CPU time of all threads, including the compiler and the garbage collector. */
  readonly cpuMs: number;
  readonly events: number;
  /** `broken`: the run threw an exception. */
  readonly outcome: Validity | 'broken';
}

/** Simulates runs with the code of one checkout, one at a time. */
export interface Checkout {
  simulate(request: RunRequest): Promise<RunMeasurement>;
}

/** Starts a process for a checkout of dtest, so that it has its own heap and compiled code. */
export function openCheckout(directory: string): Checkout & Disposable {
  const child = fork(entryUrl('scripts/perf/simulator/compare/checkout-process.ts'), [directory]);
  const exited = new Promise<never>((_, reject) => {
    child.on('error', reject);
    child.on('exit', (code) => {
      reject(new Error(`expected measurements of ${directory}, got exit code ${code}`));
    });
  });
  exited.catch(() => undefined);
  return {
    simulate(request) {
      const answer = new Promise<RunMeasurement>((resolve) => child.once('message', resolve));
      child.send(request);
      return Promise.race([answer, exited]);
    },
    [Symbol.dispose]: () => void child.kill(),
  };
}
