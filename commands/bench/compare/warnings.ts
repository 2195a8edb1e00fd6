import type { Json, JsonObject } from '../../../core/json.ts';
import type { Plan } from '../../../core/run/run.ts';
import type { Side } from './sides.ts';
import { pairCells } from './compare-sides.ts';

/** Environment facts that may explain a difference. */
const facts = ['dtest', 'node', 'platform', 'cores'] as const;

/**
 * Lists the differences between two plans, such as `system (raft → paxos)`. The seed and its random
 * choices are ignored.
 */
export function listPlanDifferences(before: Plan, after: Plan): readonly string[] {
  const one = flatten(before);
  const other = flatten(after);
  const names = new Set([...Object.keys(one), ...Object.keys(other)]).difference(ignoredFields);
  return listDifferences([...names], one, other);
}

const ignoredFields: ReadonlySet<string> = new Set([
  'seed',
  'faults',
  'operations',
  'thresholds',
  'checksMismatches',
]);

/** Moves the settings to the top level. */
function flatten({ settings, ...rest }: Plan): JsonObject {
  return { ...rest, ...settings } as unknown as JsonObject;
}

/** Lists the environment facts that differ, as `name (before → after)`. */
export function listFactDifferences(before: JsonObject, after: JsonObject): readonly string[] {
  return listDifferences(facts, before, after);
}

function listDifferences(
  names: readonly string[],
  before: JsonObject,
  after: JsonObject,
): string[] {
  return names
    .filter((name) => JSON.stringify(before[name]) !== JSON.stringify(after[name]))
    .map((name) => `${name} (${formatValue(before[name])} → ${formatValue(after[name])})`);
}

function formatValue(value: Json | undefined): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value) as string | undefined);
  return (text ?? 'none').slice(0, 60);
}

/** Warns about cells that only one side has, and about the caveats of the shared cells. */
export function listCellWarnings(baseline: Side, candidate: Side): readonly string[] {
  const keys = pairCells(baseline, candidate).map(({ before }) => before.key);
  return [...listUnpairedCells(baseline, candidate), ...formatCaveats(candidate, keys)];
}

/** Describes the cells that only one side has. */
export function listUnpairedCells(baseline: Side, candidate: Side): readonly string[] {
  const pairs = pairCells(baseline, candidate);
  const alone = (side: Side, paired: readonly string[]): string[] => {
    const names = side.cells.filter(({ key }) => !paired.includes(key)).map(({ label }) => label);
    if (names.length === 0) return [];
    const shown = names.slice(0, 5).join('; ');
    const more = names.length > 5 ? ` and ${names.length - 5} more` : '';
    return [`only in ${side.label}, so not compared: ${shown}${more}`];
  };
  const keys = pairs.map(({ before }) => before.key);
  return [...alone(baseline, keys), ...alone(candidate, keys)];
}

/** Formats the caveats of the cells with the given keys. */
export function formatCaveats({ label, cells }: Side, keys: readonly string[]): readonly string[] {
  return cells
    .filter(({ key }) => keys.includes(key))
    .flatMap(({ label: name, caveats }) =>
      caveats.map((caveat) => `${name === '' ? label : `${label}, ${name}`}: ${caveat}`),
    );
}
