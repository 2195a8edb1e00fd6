// What the readers of all kinds of results share. Format 1 had other words than the manual.
import { UsageError, throwUsageError } from '../core/failure.ts';
import { type JsonObject, isObject } from '../core/json.ts';
import type { Results } from '../core/run/run.ts';
import { readJson } from './run-directory.ts';

/** Returns the results of a run as `results.json` has them. */
export function toStoredResults(results: Results): Results & { readonly schema: 3 } {
  return { schema: 3, ...results };
}

/** Reads a file of a format from 1 to `latest`. Throws `UsageError` if it has another, or if `isValid` rejects it. */
export async function readStored(
  path: string,
  isValid: (content: JsonObject) => boolean = () => true,
  latest: 2 | 3 = 2,
): Promise<JsonObject> {
  const content = await readJson(path).catch(throwUsageError);
  if (isObject(content)) {
    // The first explorations did not state their format.
    const { schema = 1 } = content;
    if ((schema === 1 || schema === 2 || schema === latest) && isValid(content)) return content;
  }
  throw new UsageError(
    `expected a result of schema 1 ${latest === 2 ? 'or' : 'to'} ${latest} in ${path}, got something else; was it written by a newer dtest?`,
  );
}

export function hasValidity(value: unknown): value is JsonObject {
  return isObject(value) && ['valid', 'invalid', 'unknown'].some((each) => each === value.valid);
}

/** Returns today's word for the value of a flag or an option. `name` may be in kebab case or camel case. */
export function upgradeValue<Value>(name: string, value: Value): Value | 'existing' | 'forbid' {
  if (name === 'world' && value === 'there') return 'existing';
  const isRule = /^(?:stale-?reads|negative-?balances|real-?time)$/iu.test(name);
  return isRule && value === 'convict' ? 'forbid' : value;
}

/** Applies `upgradeValue` to each field. */
export function upgradeValues<Fields extends object>(fields: Fields): Fields {
  const entries = Object.entries(fields).map(([name, value]: [string, unknown]) => [
    name,
    upgradeValue(name, value),
  ]);
  return Object.fromEntries(entries) as Fields;
}

/** Applies `upgradeValue` to each flag of a command line that is split into words. */
export function upgradeWords(words: readonly string[]): string[] {
  return words.map((word, at) => upgradeValue(words[at - 1]?.replace(/^--/u, '') ?? '', word));
}

export function upgradeCommand(command: string): string {
  return upgradeWords(command.split(' ')).join(' ');
}

export function upgradePlan(saved: JsonObject): JsonObject {
  const { revision: _revision, legacyFinalReads: _reads, ...plan } = upgradeValues(saved);
  const { checkerOptions } = plan;
  return isObject(checkerOptions)
    ? { ...plan, checkerOptions: upgradeValues(checkerOptions) }
    : plan;
}

/** Upgrades the counts of one kind of fault, of a run or of a line of a campaign. */
export function upgradeFaultCounts<Counts extends { readonly effective: number }>(
  saved: Counts & { readonly bit?: number },
): Counts {
  const { bit, ...counts } = saved;
  return bit === undefined ? saved : ({ ...counts, effective: bit } as Counts);
}
