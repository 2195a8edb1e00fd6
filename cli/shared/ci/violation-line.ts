import { existsSync } from 'node:fs';
import { splitLines } from '../../../histories/formats/lines.ts';
import { type Json, isObject } from '../../../core/json.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { filterItems } from '../../../diagnosis/evidence/json.ts';
import { textChunks } from '../../../results/lines.ts';

interface Invocation {
  readonly process: number;
  readonly callNs: number;
}

/** Finds the line of a dtest history that invokes the first operation that cannot be linearized. */
export function findViolationLine(path: string, verdict: Verdict): number | null {
  const invocation = findInvocation(verdict);
  if (invocation === null || !path.endsWith('.jsonl') || !existsSync(path)) return null;
  const [time, process] = [`"timeNs":${invocation.callNs},`, `"process":${invocation.process},`];
  for (const { text, number } of splitLines(textChunks(path), path)) {
    if (text.includes(time) && text.includes(process)) return number;
  }
  return null;
}

function findInvocation({ details, parts = [] }: Verdict): Invocation | null {
  for (const failure of filterItems(details?.failures, isObject)) {
    const { stuck, operations } = failure as { readonly stuck?: Json; readonly operations?: Json };
    const [first] = Array.isArray(stuck) ? (stuck as readonly Json[]) : [];
    const found = typeof first === 'number' ? filterItems(operations, isObject)[first] : undefined;
    if (found === undefined) continue;
    const { process, callNs } = found;
    if (typeof process === 'number' && typeof callNs === 'number') return { process, callNs };
  }
  for (const part of parts) {
    const found = findInvocation(part);
    if (found !== null) return found;
  }
  return null;
}
