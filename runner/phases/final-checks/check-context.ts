import type { Node } from '../../../core/cluster.ts';
import type { Rng } from '../../../core/rng.ts';
import type { RunContext } from '../../run-context.ts';
import type { Prober } from './probes.ts';

/** The context of a check that changes the healed cluster. */
export interface CheckContext extends RunContext {
  /** The members when the check begins. */
  readonly members: readonly Node[];
  readonly prober: Prober;
  readonly rng: Rng;
}
