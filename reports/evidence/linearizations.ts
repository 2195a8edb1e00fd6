import type { Linearization } from '../../core/verdict/evidence.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';

/** The linearizations of a verdict and of its parts; empty unless they were requested. */
export function listLinearizations({ details, parts = [] }: Verdict): readonly Linearization[] {
  const own = (details?.linearization ?? []) as unknown as readonly Linearization[];
  return [...own, ...parts.flatMap(listLinearizations)];
}
