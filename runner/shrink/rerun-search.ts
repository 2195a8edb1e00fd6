import type { Plan } from '../../core/run.ts';
import { type SearchOptions, type Test, shrink } from './search.ts';

/** `inconclusive` is an unknown verdict, another failure, or an error of the harness. */
export type Rerun<Failure> = (plan: Plan) => Promise<Failure | 'passed' | 'inconclusive'>;

/** One passing run proves little. */
const missesToReject = 2;

/** Shrinks a plan whose failure depends on timing. `failure` is a run of the best plan, if any failed. */
export async function searchByRerunning<Failure extends object>(
  first: Plan,
  rerun: Rerun<Failure>,
  options: Omit<SearchOptions<Plan>, 'tests'>,
): Promise<{ readonly failure: Failure | undefined; readonly areFaultsNecessary: boolean }> {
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
  const { best } = await shrink(first, { ...options, tests: [failsReliably] });
  if (failure === undefined) {
    // A rare failure is better than none. The runs so far count even if the budget is spent.
    const failsAtAll = createTest(3 * missesToReject, () => 1);
    await shrink(first, { ...options, tests: [failsAtAll], isSpent: () => false });
    return { failure, areFaultsNecessary: false };
  }
  const identify = (faults: Plan['faults']): string => faults.map(({ draw }) => draw).join();
  const areFaultsNecessary = best.faults.every((_, at) => {
    const rest = identify(best.faults.toSpliced(at, 1));
    const tried = runs.filter(({ plan }) => identify(plan.faults) === rest);
    const isRepeated = tried.filter(({ plan }) => plan.timeMs >= best.timeMs).length > 1;
    return isRepeated && tried.every(({ outcome }) => outcome === 'passed');
  });
  return { failure, areFaultsNecessary };
}
