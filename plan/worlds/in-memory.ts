import type { WorldName } from '../../core/cluster/cluster.ts';
import { listFaultsInAll } from './faults-in-all.ts';
import { listDeclaredClasses } from '../../core/faults/fault-action.ts';
import { isHandover } from '../../core/faults/handover.ts';
import type { System } from '../../core/system/system.ts';
import { type RecordEntry, createUntried } from '../../core/verdict/obligations.ts';
import { nemeses } from '../../nemesis/index.ts';

/**
 * Why a bundled fault, given as `KIND` or `KIND:VARIANT`, would erase the data of a system that keeps it
 * in memory; null if it would not. dtest cannot see which nodes have a value, so it could not tell a loss
 * that the system allows from a bug.
 */
export function whyFaultErasesMemory({ traits, extensions }: System, fault: string): string | null {
  const [kind = '', variant] = fault.split(':');
  const nemesis = nemeses[kind];
  if (!traits.isInMemory || nemesis === undefined) return null;
  if (extensions?.nemeses?.some(({ name }) => name === kind) === true) return null;
  // A handover only delays the nodes of a system that may not be restarted.
  if (isHandover({ kind, variant: variant ?? '' })) return null;
  const reason = 'the system declares `inMemory`';
  if (kind === 'kill') {
    if (!traits.mustSurvive.includes(kind))
      return `${reason}; if other nodes must keep the data of one that ends, add \`mustSurvive: ['kill']\``;
    return variant === 'majority' || variant === 'all'
      ? `${reason}, so only a minority may be killed`
      : null;
  }
  const variants = variant === undefined ? nemesis.variants : [variant];
  return variants.every((each) => listDeclaredClasses(nemesis, each).includes('restart'))
    ? reason
    : null;
}

/** Returns an entry for "not tried" with the faults that `inMemory` has turned off, or none. */
export function describeErasingFaults(system: System, world: WorldName): readonly RecordEntry[] {
  // Every run lists a missing kill itself, with its remedy.
  const kinds = listFaultsInAll(world).filter(
    (kind) => kind !== 'kill' && whyFaultErasesMemory(system, kind) !== null,
  );
  return kinds.length === 0
    ? []
    : [createUntried(kinds.join(', '), 'the system declares `inMemory`')];
}
