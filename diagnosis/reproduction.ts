// Reads the shrunk requests that a verdict of the workload `api` carries.
import type { ApiScript } from '../core/api/script.ts';
import type { Reproduction } from '../core/verdict/evidence.ts';
import { type Verdict, getEvidence } from '../core/verdict/verdict.ts';
import { type Checked, listViolationFindings } from './findings.ts';

export function findReproduction(verdict: Verdict): Reproduction | undefined {
  const evidence = getEvidence(verdict);
  return evidence.kind === 'script' ? evidence.reproduction : undefined;
}

/** Finds the steps of the violation with this signature. Default: the first one that has steps. */
export function findScript(results: Checked, signature?: string): ApiScript | undefined {
  const [script] = listViolationFindings(results).flatMap(({ evidence, signature: own }) =>
    evidence.kind === 'script' && (signature ?? own) === own ? [evidence.script] : [],
  );
  return script as unknown as ApiScript | undefined;
}
