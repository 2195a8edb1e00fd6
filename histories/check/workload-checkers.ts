// The checkers that the registry of workloads offers for a history that does not name its test.
import { type CheckerOptions, checkers } from '../../checkers/index.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { standardWorkloads } from '../../workloads/index.ts';

/** A registered checker, as a workload uses it. */
export interface WorkloadChecker {
  readonly workload: string;
  readonly name: string;
  readonly options: CheckerOptions;
}

/** Lists each checker of the workloads that have all of these operations, once. */
export function listWorkloadCheckers(operations: ReadonlySet<string>): readonly WorkloadChecker[] {
  const found = new Map<string, WorkloadChecker>();
  for (const workload of Object.values(standardWorkloads)) {
    // A workload without a specification has the checker of its own name.
    const { name = workload.name, model, options = {} } = workload.checkerSpec ?? {};
    const fits = operations.isSubsetOf(new Set(workload.operations));
    if (fits && model === undefined && Object.hasOwn(checkers, name) && !found.has(name))
      found.set(name, { workload: workload.name, name, options });
  }
  return [...found.values()];
}

/** Checks a history as each workload would. The verdict is unknown unless all of them agree. */
export function checkAsEach(
  candidates: readonly (WorkloadChecker & { readonly checker: Checker })[],
): Checker {
  const name = candidates.map((each) => each.name).join(' or ');
  return {
    name,
    summary: 'the checkers of all workloads that have these operations',
    async check(history, context) {
      const parts: Verdict[] = [];
      for (const { checker } of candidates) parts.push(await checker.check(history, context));
      const [first] = parts;
      if (first !== undefined && parts.every(({ valid }) => valid === first.valid)) return first;
      const verdicts = candidates.map(({ workload }, at) => `${parts[at]?.valid} as ${workload}`);
      const choices = candidates.map((each) => ({
        condition: `if its workload was ${each.workload}`,
        flags: formatFlags(each),
      }));
      const summary = `the history does not name its workload, and is ${verdicts.join(', but ')}`;
      return { checker: name, valid: 'unknown', summary, details: { choices } };
    },
  };
}

function formatFlags({ name, options }: WorkloadChecker): string {
  const flags = Object.entries(options).map(([flag, value]) => `--${flag} ${String(value)}`);
  return [`--checker ${name}`, ...flags].join(' ');
}
