import type { Test } from '../test.ts';

/**
 * Lists the assumptions of the system that the test's faults violate, as clauses. A failure after
 * such a fault is worth knowing, but is not a bug of the system.
 */
export function listViolatedAssumptions({ plan, nemeses, system }: Test): readonly string[] {
  const kinds = new Set(plan.faults.map(({ kind }) => kind));
  const clauses = [...kinds].flatMap((kind) => {
    if (system.traits.mustSurvive.includes(kind)) return [];
    const clause =
      nemeses.get(kind)?.effects.violatesAssumption ??
      system.constraints?.violatedAssumption?.(kind, plan.settings) ??
      null;
    return clause === null ? [] : [clause];
  });
  return [...new Set(clauses)];
}
