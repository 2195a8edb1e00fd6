import type { CheckerOptions } from '../../checkers/index.ts';
import type { PlannedCheckerOptions } from '../../core/workload/workload.ts';
import { planFile } from '../../results/run-directory.ts';
import { workloads } from '../../plan/registry/workloads.ts';
import { createChecker, listCheckerFlags } from '../../plan/checker-options.ts';
import { type PortablePlan, findSavedWorkload } from '../shared/saved-data/saved-paths.ts';
import { findOrigin, getFileOrigin } from '../shared/saved-data/trust.ts';
import { checkerOptions } from '../../histories/check/checker-options.ts';
import type { ChosenChecker } from '../../histories/check/choose-checker.ts';

export interface PlannedCheckerRequest {
  /** The run's directory. Absent if the plan is that of the history's own record. */
  readonly directory: string | undefined;
  readonly file: string;
  /** Replaces the system file that the plan names. */
  readonly system: string | undefined;
  /** Override the checker options of the plan. */
  readonly options: CheckerOptions;
}

/**
 * Creates the checker that a saved run used. Returns null if a program defined the run's workload, so that no file
 * has its checker.
 */
export async function createPlannedChecker(
  saved: PortablePlan,
  { directory, file, system, options }: PlannedCheckerRequest,
): Promise<ChosenChecker | null> {
  const hasFile = system !== undefined || saved.plan.systemFile !== undefined;
  if (!hasFile && !Object.hasOwn(workloads, saved.plan.workload)) return null;
  const origin = directory === undefined ? getFileOrigin(file) : findOrigin([directory], planFile);
  const { plan, workload } = await findSavedWorkload(saved, origin, system);

  const supported = listCheckerFlags(workload);
  const overrides: Record<string, unknown> = {};
  const notes: string[] = [];
  for (const [flag, { option }] of Object.entries(checkerOptions)) {
    if (!(option in options)) continue;
    if (supported.includes(flag)) overrides[option] = options[option as keyof CheckerOptions];
    else
      notes.push(
        `--${flag} has no effect on the workload ${workload.name}; --checker selects another checker`,
      );
  }
  const merged = { ...plan.checkerOptions, ...overrides } as PlannedCheckerOptions;
  const checker = createChecker({ ...plan, checkerOptions: merged }, workload);
  const model = workload.checkerSpec?.model ?? null;
  return { checker, names: [checker.name], model, guessed: false, notes };
}
