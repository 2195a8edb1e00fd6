import type { Plan } from '../../core/run/run.ts';
import { type SearchOptions, type Test, shrink } from './search.ts';

/** `inconclusive` is an unknown verdict, another failure, or an error of the harness. */
export type Rerun<Failure> = (plan: Plan) => Promise<Failure | 'passed' | 'inconclusive'>;

/** One passing run proves little. */
const missesToReject = 2;

interface RerunResult<Failure> {
  /** A run of the best plan, if any failed. */
  readonly failure: Failure | undefined;
  /** Whether some run failed although it lacked one of that plan's faults. */
  readonly hasSpareFault: boolean;
}

/** Shrinks a plan whose failure depends on timing. */
export async function searchByRerunning<Failure extends object>(
  first: Plan,
  rerun: Rerun<Failure>,
  options: Omit<SearchOptions<Plan>, 'tests'>,
): Promise<RerunResult<Failure>> {
  const runs: { key: string; plan: Plan; outcome: Awaited<ReturnType<typeof rerun>> }[] = [];
  let failure: Failure | undefined;
  const createTest =
    (maxMisses: number, minFailures: (misses: number, isMinor: boolean) => number): Test<Plan> =>
    async (plan, best) => {
      const isMinor = plan.keys < best.keys || plan.concurrency < best.concurrency;
      const key = JSON.stringify(plan);
      for (;;) {
        const outcomes = runs.filter((run) => run.key === key).map(({ outcome }) => outcome);
        const failures = outcomes.filter((outcome) => typeof outcome !== 'string');
        const misses = outcomes.length - failures.length;
        if (failures.length >= minFailures(misses, isMinor)) {
          failure = failures.at(-1);
          return plan;
        }
        if (misses >= maxMisses || options.isSpent()) return null;
        runs.push({ key, plan, outcome: await rerun(plan) });
      }
    };
  // Fewer keys or clients save no time, and are not worth a lower rate of recurrence.
  const failsReliably = createTest(
    missesToReject,
    (misses, isMinor) => (isMinor ? 2 : 1) * (3 + 2 * misses),
  );
  let { best } = await shrink(first, { ...options, tests: [failsReliably] });
  if (failure === undefined) {
    // A rare failure is better than none. The runs so far count even if the budget is spent.
    const failsAtAll = createTest(3 * missesToReject, () => 1);
    ({ best } = await shrink(first, { ...options, tests: [failsAtAll], isSpent: () => false }));
  }
  const identify = (faults: Plan['faults']): string => faults.map(({ draw }) => draw).join();
  const failed = runs.filter(({ outcome }) => typeof outcome !== 'string');
  const hasSpareFault = best.faults.some((_, at) =>
    failed.some(({ plan }) => identify(plan.faults) === identify(best.faults.toSpliced(at, 1))),
  );
  return { failure, hasSpareFault };
}
