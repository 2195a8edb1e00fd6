import type { CheckOutcome } from '../check/check-request.ts';
import type { CheckerSelection } from '../check/choose-checker.ts';
import type { OpenedHistory } from '../check/opened-history.ts';
import { type Ambiguity, ifSo } from '../mapping/ambiguity.ts';
import type { CheckedHistory } from './checked-history.ts';
import { listModelAmbiguities } from './model-ambiguities.ts';
import { doubtUnmatchedResults } from './unmatched-results.ts';
import { listValueAmbiguities } from './value-ambiguities.ts';

/** Lists the questions that could overturn a verdict: the reader's, and those about values and the model. */
export function listAmbiguities(
  { format, flags }: OpenedHistory,
  { savedRun, options }: CheckerSelection,
  outcome: CheckOutcome,
): readonly Ambiguity[] {
  const { basis, chosen, verdict } = outcome;
  // The client and the initial state of a saved run are known.
  if (basis === undefined || chosen === null || savedRun !== undefined) return [];
  const { isViolated, layout } = basis;
  if (isViolated && verdict.valid === 'unknown') return [];
  const found = basis.ambiguities.filter(
    ({ threatens }) => threatens !== (isViolated ? 'valid' : 'invalid'),
  );
  if (!isViolated) return 'failedCas' in options ? found : [...found, ...listRefusals(outcome)];
  const history: CheckedHistory = {
    format,
    flags,
    events: basis.events(),
    verdict,
    layout,
    chosen,
    options,
  };
  // One odd value suggests several repairs, which exclude each other. If the first leaves a violation, the others come up again.
  for (const ambiguity of listValueAmbiguities(history)) {
    if (ambiguity.kind !== 'dominant' || found.every(({ kind }) => kind !== 'dominant'))
      found.push(ambiguity);
  }
  return [...found, ...listModelAmbiguities(history), ...doubtUnmatchedResults(history)];
}

/** If a mapping function gives only cas operations the outcome `fail`, that may be their answer and not an error. */
function* listRefusals({ basis, chosen, counts = {} }: CheckOutcome): Generator<Ambiguity> {
  if (basis?.layout?.dialect !== 'function' || chosen?.model === null) return;
  const failing = Object.keys(counts).filter((op) => counts[op]?.fail !== 0);
  if (failing.join() !== 'cas') return;
  yield {
    question: "does the outcome 'fail' of a cas mean that its comparison failed?",
    assumed: { options: { failedCas: 'drop' } },
    alternatives: ifSo({ options: { failedCas: 'assert' } }),
    threatens: 'valid',
    kind: 'dominant',
  };
}
