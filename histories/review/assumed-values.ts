import type { CheckerOptions } from '../../checkers/index.ts';
import { createModel } from '../../checkers/models/index.ts';
import type { Json } from '../../core/json.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { checkerOptions } from '../check/checker-options.ts';
import type { CheckerSelection, ChosenChecker } from '../check/choose-checker.ts';
import type { OperationCounts } from '../check/witness.ts';

/** The values that a check used without being told, by the name of the flag that sets each. */
export type AssumedValues = Readonly<Record<string, string>>;

/** The defaults that checkers do not report in their details, where they affect the verdict. */
const defaults: CheckerOptions = {
  negativeBalances: 'forbid',
  delivery: 'exactly-once',
  reentrant: false,
  growth: 'weak',
  realTime: 'forbid',
  order: 'matters',
};

/** Lists the checker options that the user did not give, with the values that the check used. */
export function listAssumedValues(
  verdict: Verdict,
  chosen: ChosenChecker,
  { selection, counts }: { readonly selection: CheckerSelection; readonly counts: OperationCounts },
): AssumedValues {
  if (selection.savedRun !== undefined) return {};
  const details = [verdict, ...(verdict.parts ?? [])].map((each) => each.details ?? {});
  const findValue = (option: string): Json | undefined => {
    if (option === 'init') return describeInitialValue(chosen, selection);
    if (option === 'failedCas') return (counts.cas?.fail ?? 0) > 0 ? 'drop' : undefined;
    // Each key is a bank with its own total.
    const name = option === 'total' ? 'totals' : option;
    const reported = details.find((each) => each[name] !== undefined)?.[name];
    return reported ?? (defaults as Readonly<Record<string, Json>>)[option];
  };
  const assumed: Record<string, string> = {};
  for (const [flag, { option, checkers }] of Object.entries(checkerOptions)) {
    if (option in selection.options || !checkers.some((name) => chosen.names.includes(name)))
      continue;
    const value = findValue(option);
    const text = value === undefined ? '' : formatFlagValue(value);
    if (text !== '') assumed[flag] = text;
  }
  return assumed;
}

function describeInitialValue(chosen: ChosenChecker, selection: CheckerSelection): string {
  if (chosen.model === null)
    return chosen.names.some((name) => name === 'counter-bounds' || name === 'convergent-counter')
      ? '0'
      : 'null';
  const model = createModel(selection.model ?? chosen.model);
  return model.describeState(model.init);
}

function formatFlagValue(value: Json): string {
  if (Array.isArray(value)) return (value as readonly Json[]).map(formatFlagValue).join(' or ');
  return typeof value === 'string' ? value : JSON.stringify(value);
}
