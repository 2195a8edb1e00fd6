// Reads the shrunk requests that a verdict of the workload `api` carries.
import type { ApiScript } from '../core/api/script.ts';
import type { Reproduction } from '../core/verdict/cause.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { getVerdictEvidence } from './evidence/derive-evidence.ts';

export function findReproduction(verdict: Verdict): Reproduction | undefined {
  const evidence = getVerdictEvidence(verdict);
  return evidence.kind === 'script' ? evidence.reproduction : undefined;
}

/** Finds the steps of the violation with this summary. Default: the first one. */
export function findScript(verdict: Verdict, summary?: string): ApiScript | undefined {
  const evidence = getVerdictEvidence(verdict);
  if (evidence.kind === 'script' && (summary ?? verdict.summary) === verdict.summary)
    return evidence.script as unknown as ApiScript;
  return verdict.parts?.map((part) => findScript(part, summary)).find(Boolean);
}
