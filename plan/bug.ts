import type { PlantedBugEntry } from '../core/protocol/bug.ts';
import type { Settings } from '../core/options/settings.ts';
import type { System } from '../core/system/system.ts';
import { systems } from '../systems/index.ts';
import { UsageError } from '../core/failure.ts';
import { findNearest } from '../core/options/nearest.ts';

/** The planted bug that the settings enable, or null. */
export function getPlantedBug(system: System, { bug }: Settings): PlantedBugEntry | null {
  return system.bugs?.find(({ name }) => name === bug) ?? null;
}

/** Finds a planted bug by name. The first word may be omitted if the rest is unambiguous. */
export function findBug(system: System, text: string): PlantedBugEntry {
  const bugs = system.bugs ?? [];
  const meant = bugs.filter(({ name }) => name === text || withoutFirstWord(name) === text);
  const [bug] = meant;
  if (bug !== undefined && meant.length === 1) return bug;
  if (meant.length > 1) {
    const names = meant.map(({ name }) => name).join(' or ');
    throw new UsageError(`expected one bug, got "${text}", which may be ${names}`);
  }
  const owners = Object.values(systems).filter(({ bugs: own = [] }) =>
    own.some(({ name }) => name === text || withoutFirstWord(name) === text),
  );
  const [owner] = owners;
  if (owner !== undefined) {
    throw new UsageError(
      `expected a bug of ${system.name}, got "${text}", a bug of ${owner.name}: add --system ${owner.name}`,
    );
  }
  const near = suggestBugs(
    text,
    bugs.map(({ name }) => name),
  );
  const hint = near.length === 0 ? '' : `; did you mean ${near.join(' or ')}?`;
  throw new UsageError(
    `expected a bug of ${system.name}, got "${text}"; \`dtest list bugs\` shows all ${bugs.length}${hint}`,
  );
}

/** Suggests bug names: a near match, or those with the most words in common. */
function suggestBugs(text: string, names: readonly string[]): readonly string[] {
  const mistyped = findNearest(text, names);
  if (mistyped !== undefined) return [mistyped];
  const words = new Set(text.split('-'));
  const inCommon = (name: string): number =>
    name.split('-').filter((word) => words.has(word)).length;
  const most = Math.max(...names.map(inCommon));
  return most < 2 ? [] : names.filter((name) => inCommon(name) === most).slice(0, 3);
}

function withoutFirstWord(name: string): string {
  return name.slice(name.indexOf('-') + 1);
}
