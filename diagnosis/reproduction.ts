// Reads the shrunk requests that a verdict of the workload `api` carries.
import type { ApiScript } from '../whole-api/script.ts';
import { isObject } from '../core/json.ts';
import type { Reproduction } from '../core/verdict/cause.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { filterItems, isString } from './evidence/json.ts';

export function findReproduction({ details = {} }: Verdict): Reproduction | undefined {
  const { requests, declaration } = details;
  if (!isString(declaration)) return undefined;
  return { requests: filterItems(requests, isString), declaration };
}

/** Finds the steps of the violation with this summary. Default: the first one. */
export function findScript(verdict: Verdict, summary?: string): ApiScript | undefined {
  const flatten = (each: Verdict): Verdict[] => [each, ...(each.parts ?? []).flatMap(flatten)];
  const scripted = flatten(verdict).filter(({ details }) => isObject(details?.script));
  const found =
    summary === undefined ? scripted[0] : scripted.find((each) => each.summary === summary);
  return found?.details?.script as ApiScript | undefined;
}
