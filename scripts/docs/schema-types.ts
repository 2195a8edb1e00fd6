// The type of the output that each schema in docs/schema/ describes. `outcome.json` describes what the
// CLI adds to the others.
import type { CheckJson } from '../../cli/check/check-files.ts';
import type { ExplainInputJson } from '../../cli/check/explain-input.ts';
import type { RunJson } from '../../cli/run/run-json.ts';
import type { OutcomeJson } from '../../cli/shared/ci/publisher.ts';
import type { Bench } from '../../core/run/bench.ts';
import type { Results } from '../../core/run/run.ts';
import type { Comparison } from '../../reports/comparison/comparison.ts';
import type { Exploration } from '../../reports/exploration/exploration.ts';

/** The compiler reads it, and no module imports it. */
export interface SchemaTypes {
  readonly 'results.json': Results;
  readonly 'run.json': RunJson;
  readonly 'outcome.json': OutcomeJson;
  readonly 'bench.json': Bench;
  readonly 'exploration.json': Exploration;
  readonly 'compare.json': Comparison;
  readonly 'check.json': CheckJson;
  readonly 'check-input.json': ExplainInputJson;
}
