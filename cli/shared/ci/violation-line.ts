import { existsSync } from 'node:fs';
import { splitLines } from '../../../histories/formats/lines.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { textChunks } from '../../../results/lines.ts';
import { listViolations } from '../../../diagnosis/evidence/violations.ts';

/** Finds the line of a dtest history that invokes the first operation that cannot be linearized. */
export function findViolationLine(path: string, verdict: Verdict): number | null {
  const [invocation] = listViolations(verdict)
    .filter((violation) => violation.kind === 'failure')
    .flatMap(({ failure: { operations, stuck } }) => stuck.flatMap((at) => operations[at] ?? []));
  if (invocation === undefined || !path.endsWith('.jsonl') || !existsSync(path)) return null;
  const [time, process] = [`"timeNs":${invocation.callNs},`, `"process":${invocation.process},`];
  for (const { text, number } of splitLines(textChunks(path), path)) {
    if (text.includes(time) && text.includes(process)) return number;
  }
  return null;
}
