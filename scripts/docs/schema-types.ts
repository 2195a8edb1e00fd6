// The type of the output that each schema in docs/schema/ describes. The generator reads this file, and no
// module imports it.
import type { CheckJson } from '../../cli/check/check-files.ts';
import type { ExplainInputJson } from '../../cli/check/explain-input.ts';
import type { RunJson } from '../../cli/run/run-json.ts';
import type { OutcomeJson } from '../../cli/shared/ci/publisher.ts';
import type { Bench } from '../../core/run/bench.ts';
import type { Results } from '../../core/run/run.ts';
import type { Comparison } from '../../core/run/comparison.ts';
import type { Exploration } from '../../core/run/exploration.ts';

/** `results.json` in a run's directory. */
export interface ResultsFile extends Results {
  readonly schema: 3;
}

/** `dtest run --json`: the results of a run, with its plan and location. */
export interface RunOutput extends RunJson, Pick<OutcomeJson, 'outcome'> {}

/** Part of the `--json` output of every command that has `--junit`, and all of it if the command ended without results. */
export interface OutcomeOutput extends OutcomeJson {
  readonly schema: 2;
}

/** `bench.json` in a benchmark's directory. */
export type BenchFile = Bench;

/** `exploration.json`, to which `dtest explore --json` adds the outcome. */
export interface ExplorationOutput extends Exploration, Partial<OutcomeJson> {}

/** `dtest compare --json`. */
export interface CompareOutput extends Comparison, Partial<Pick<OutcomeJson, 'outcome'>> {}

/** `dtest check --json`. */
export interface CheckOutput extends CheckJson, Partial<OutcomeJson> {}

/** `dtest check --explain-input --json`. */
export type CheckInputOutput = ExplainInputJson;
