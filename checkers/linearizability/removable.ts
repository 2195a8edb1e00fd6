import type { Model } from '../models/model.ts';
import { valueKey } from '../models/value.ts';
import { viewsAs } from '../models/view-as.ts';
import type { RegisterView } from '../models/view.ts';
import type { Partition } from './partition.ts';

/** The units that can be removed from a linearizable history so that it stays linearizable. */
export interface RemovableUnits {
  /** The number of units. */
  readonly units: number;
  /** All operations that must be removed with these units. */
  operationsOf(units: readonly number[]): readonly number[];
}

/** Finds the groups of operations whose removal keeps a linearizable history linearizable. */
export function findRemovableUnits(model: Model, part: Partition): RemovableUnits {
  const views = viewsAs(model, 'register', part.operations);
  return views === null ? removableTokens(model, part) : removableValues(views);
}

/**
 * The units of a register are its values. A value is removed together with all values derived from
 * it by cas, and with all operations that read, write or expect one of them. Every remaining
 * operation reads or expects a remaining value, whose write also remains, with nothing new between
 * the two.
 */
function removableValues(views: readonly RegisterView[]): RemovableUnits {
  const numbers = new Map<string | number, number>();
  const mentions: number[][] = [];
  const derivedValues: number[][] = [];
  const numberOf = (key: string | number): number => {
    let number = numbers.get(key);
    if (number !== undefined) return number;
    numbers.set(key, (number = mentions.push([]) - 1));
    derivedValues.push([]);
    return number;
  };
  for (const [at, view] of views.entries()) {
    const value = numberOf(valueKey(view.kind === 'cas' ? view.to : view.value));
    mentions[value]?.push(at);
    if (view.kind !== 'cas') continue;
    const from = numberOf(valueKey(view.from));
    mentions[from]?.push(at);
    derivedValues[from]?.push(value);
  }
  return {
    units: mentions.length,
    operationsOf(units) {
      const values = new Set(units);
      for (const value of values) for (const made of derivedValues[value] ?? []) values.add(made);
      return [...new Set([...values].flatMap((value) => mentions[value] ?? []))];
    },
  };
}

/** The units are groups of operations that share tokens, directly or through others. */
function removableTokens(model: Model, part: Partition): RemovableUnits {
  const parent = new Map<string, string>();
  const rootOf = (token: string): string => {
    let root = token;
    for (let up = parent.get(root); up !== undefined; up = parent.get(root)) root = up;
    if (root !== token) parent.set(token, root);
    return root;
  };
  const { length, operation } = part.operations;
  const tokens = Array.from({ length }, (_, at) => model.tokens?.(operation(at)) ?? []);
  for (const [first, ...others] of tokens) {
    for (const other of others) {
      if (first !== undefined && rootOf(first) !== rootOf(other)) {
        parent.set(rootOf(other), rootOf(first));
      }
    }
  }
  const linked = [...tokens.keys()].filter((at) => tokens[at]?.[0] !== undefined);
  const groups = [...Map.groupBy(linked, (at) => rootOf(tokens[at]?.[0] as string)).values()];
  return {
    units: groups.length,
    operationsOf: (units) => units.flatMap((unit) => groups[unit] ?? []),
  };
}
