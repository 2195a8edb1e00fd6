// Matches the mechanisms that faults need with those that worlds declare.
import type { WorldName } from '../cluster/cluster.ts';
import type { Mechanism, MechanismTexts } from '../cluster/mechanism.ts';
import { worldNames, worldTraits } from '../cluster/world-traits.ts';
import type { CompleteNemesis } from './complete-nemesis.ts';

/** Returns a mechanism that a fault, or its variant if one is given, needs in addition to these. */
export function findMissingMechanism(
  available: MechanismTexts,
  { requires: { mechanisms, variantMechanisms = {} } }: CompleteNemesis,
  variant?: string,
): Mechanism | undefined {
  const further = variant === undefined ? undefined : variantMechanisms[variant];
  const needed = further === undefined ? mechanisms : [...mechanisms, further];
  return needed.find((each) => available[each] === undefined);
}

/** Whether a world supports a fault, and the variant if one is given. */
export function isAvailableIn(
  world: WorldName,
  nemesis: CompleteNemesis,
  variant?: string,
): boolean {
  return findMissingMechanism(worldTraits[world].mechanisms, nemesis, variant) === undefined;
}

export function listSupportingWorlds(nemesis: CompleteNemesis): readonly WorldName[] {
  return worldNames.filter((world) => isAvailableIn(world, nemesis));
}

/** Whether `--nemesis all` selects a bundled fault in a world, if the system supports it. */
export function isInAll(world: WorldName, nemesis: CompleteNemesis): boolean {
  const { optInMechanisms = [] } = worldTraits[world];
  return (
    nemesis.selection.isInAll &&
    isAvailableIn(world, nemesis) &&
    !optInMechanisms.some((each) => nemesis.requires.mechanisms.includes(each))
  );
}

/** Groups the worlds that support a fault by how they inject it, for `dtest list`. */
export function groupWorldsByMeans(
  nemesis: CompleteNemesis,
): ReadonlyMap<string, readonly WorldName[]> {
  const { mechanisms } = nemesis.requires;
  return Map.groupBy(mechanisms.length === 0 ? [] : listSupportingWorlds(nemesis), (world) =>
    mechanisms.map((each) => worldTraits[world].mechanisms[each]).join('; '),
  );
}
