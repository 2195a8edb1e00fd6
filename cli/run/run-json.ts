import type { Plan, Results, Run } from '../../core/run/run.ts';
import type { Explanation } from '../../reports/explanation/explanation.ts';

/** The `--json` output of a run (docs/schema/run.json). */
export interface RunJson extends Omit<Run, 'plan' | 'history' | 'results'>, Results {
  readonly schema: 2;
  readonly plan: Omit<Plan, 'operations'>;
  readonly explanation?: Explanation | undefined;
}

export function runJson(run: Run & Pick<RunJson, 'explanation'>): RunJson {
  const { name, path, startedAt, command, facts, results } = run;
  // Planned operations are saved in a separate file.
  const { operations: _, ...plan } = run.plan;
  const explained = 'explanation' in run ? { explanation: run.explanation } : {};
  const data = run.dataPath === undefined ? {} : { dataPath: run.dataPath };
  return {
    schema: 2,
    name,
    path,
    ...data,
    startedAt,
    command,
    plan,
    facts,
    ...results,
    ...explained,
  };
}
