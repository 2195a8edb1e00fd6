import type { Waiver } from '../../core/verdict/waiver.ts';
import type {
  CampaignSummary,
  RecoverySummary,
  WaiverSummary,
} from '../../core/run/campaign-summary.ts';
import type { ResultLine } from './result-line.ts';

interface WaiverCount {
  readonly waiver: Waiver;
  readonly combination: number;
  runs: number;
}

/** Keeps the longest recovery of a campaign, and counts its waivers. The order of the runs does not matter. */
export class RecoveryTally {
  #longest: RecoverySummary | undefined;
  readonly #waivers = new Map<string, WaiverCount>();

  add(line: Pick<ResultLine, 'combination' | 'seed' | 'longestRecovery' | 'waived'>): void {
    const { combination, seed, longestRecovery, waived = [] } = line;
    const recovery = longestRecovery && { ...longestRecovery, combination, seed };
    if (recovery !== undefined && compareRecoveries(recovery, this.#longest ?? recovery) <= 0)
      this.#longest = recovery;
    for (const waiver of waived) {
      const key = JSON.stringify([waiver.demand, waiver.reason, combination]);
      const count = this.#waivers.get(key) ?? { waiver, combination, runs: 0 };
      count.runs++;
      this.#waivers.set(key, count);
    }
  }

  /** `systems` has the name of each combination's system. */
  summarize(systems: readonly string[]): Pick<CampaignSummary, 'longestRecovery' | 'waived'> {
    const bySystem = new Map<string, WaiverSummary>();
    for (const { waiver, combination, runs } of this.#waivers.values()) {
      const system = systems[combination] ?? '';
      const key = JSON.stringify([system, waiver.demand, waiver.reason]);
      bySystem.set(key, { ...waiver, system, runs: runs + (bySystem.get(key)?.runs ?? 0) });
    }
    const waived = [...bySystem]
      .sort(
        ([oneKey, one], [otherKey, other]) => other.runs - one.runs || (oneKey < otherKey ? -1 : 1),
      )
      .map(([, waiver]) => waiver);
    return {
      ...(this.#longest && { longestRecovery: this.#longest }),
      ...(waived.length > 0 && { waived }),
    };
  }
}

/** Orders the longest first, and equal ones by their runs. */
function compareRecoveries(one: RecoverySummary, other: RecoverySummary): number {
  return other.minMs - one.minMs || one.combination - other.combination || one.seed - other.seed;
}
