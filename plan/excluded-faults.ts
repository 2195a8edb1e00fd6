// The faults that `--nemesis` leaves out with a minus sign, as in `all,-power`.
import { UsageError } from '../core/failure.ts';
import type { CompleteNemesis } from '../core/faults/complete-nemesis.ts';
import { findNearest } from '../core/options/nearest.ts';
import { faultAliases } from '../nemesis/catalog.ts';
import { nemeses } from '../nemesis/index.ts';
import type { NemesisChoice } from '../runner/faults/fault-plan.ts';

type KnownFaults = Readonly<Record<string, CompleteNemesis>>;

/** A value of `--nemesis` leaves out every fault that it names. */
export class NoFaultsLeftError extends UsageError {}

/** Whether a value of `--nemesis` leaves out a fault. */
export function hasExclusions(text: string): boolean {
  return listExclusions(text).length > 0;
}

/**
 * Removes the faults that a value of `--nemesis` leaves out. A fault's name also removes the variants
 * of that name, because someone who writes `-power` wants no power loss, and `ambush:power` is one.
 */
export function removeExcludedFaults(
  choices: readonly NemesisChoice[],
  text: string,
  known: KnownFaults = nemeses,
): NemesisChoice[] {
  const excluded = new Set(listExclusions(text).flatMap((name) => resolveName(name, known)));
  const isExcluded = ({ name: kind, selection }: CompleteNemesis, variant: string): boolean =>
    [kind, variant, `${kind}:${variant}`, ...(selection.includedFaults?.[variant] ?? [])].some(
      (name) => excluded.has(name),
    );
  return choices.flatMap((choice) => {
    const variants = choice.variants.filter((variant) => !isExcluded(choice.nemesis, variant));
    return variants.length === 0 && choice.variants.length > 0 ? [] : { ...choice, variants };
  });
}

function listExclusions(text: string): string[] {
  return text
    .split(',')
    .map((part) => part.trim())
    .flatMap((part) => (part.startsWith('-') ? part.slice(1) : []));
}

/** Returns the faults and variants that a name stands for. They need not be available in the run's world. */
function resolveName(name: string, known: KnownFaults): readonly string[] {
  const [kind = '', variant, ...aim] = name.split(':');
  if (aim.length > 0) {
    throw new UsageError(`expected a fault to leave out without a role or a node, got "-${name}"`);
  }
  const nemesis = Object.hasOwn(known, kind) ? known[kind] : undefined;
  if (nemesis === undefined) return resolveAlias(name, known);
  if (variant === undefined || nemesis.variants.includes(variant)) return [name];
  throw new UsageError(
    `expected a variant of ${kind} (${nemesis.variants.join(', ')}) to leave out, got "-${name}"`,
  );
}

function resolveAlias(name: string, known: KnownFaults): readonly string[] {
  const targets = Object.hasOwn(faultAliases, name) ? faultAliases[name] : undefined;
  if (targets !== undefined) return targets;
  const nearest = findNearest(name, Object.keys({ ...known, ...faultAliases }));
  const advice = nearest === undefined ? 'see `dtest list faults`' : `did you mean "${nearest}"?`;
  throw new UsageError(`expected a fault to leave out, got "-${name}"; ${advice}`);
}
