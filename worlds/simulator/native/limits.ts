import type { SimulatorLimits } from '../../../core/simulation/simulator-limits.ts';
import { UnsupportedUse } from '../../../core/simulation/unsupported-use.ts';

/** Ends the run of one cluster when a program needs something that the simulator refuses. */
export class Limits {
  readonly #endRun: ((reason: string) => void) | undefined;
  #refusal: string | undefined;

  /** Without `endRun`, there is no verdict to give, and a refusal is an error. */
  constructor(endRun?: (reason: string) => void) {
    this.#endRun = endRun;
  }

  refuse(reason: string): void {
    if (this.#endRun === undefined) throw new UnsupportedUse(reason);
    this.#refusal ??= reason;
    this.#endRun(reason);
  }

  hasRefused(): boolean {
    return this.#refusal !== undefined;
  }

  toFacts(): SimulatorLimits {
    return this.#refusal === undefined ? {} : { simulatorRefusal: this.#refusal };
  }
}
