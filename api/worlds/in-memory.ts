import { listDeclaredClasses } from '../../core/faults/fault-action.ts';
import type { System } from '../../core/system/system.ts';
import { nemeses } from '../../nemesis/index.ts';

/**
 * Why a bundled fault, given as `KIND` or `KIND:VARIANT`, would erase the data of a system that keeps it
 * in memory; null if it would not. dtest cannot see which nodes have a value, so it could not tell a loss
 * that the system allows from a bug.
 */
export function whyFaultErasesMemory({ traits, extensions }: System, fault: string): string | null {
  const [kind = '', variant] = fault.split(':');
  const nemesis = nemeses[kind];
  if (traits?.isInMemory !== true || nemesis === undefined) return null;
  if (
    traits.mustSurvive?.includes(kind) === true ||
    extensions?.nemeses?.some(({ name }) => name === kind) === true
  )
    return null;
  const variants = variant === undefined ? nemesis.variants : [variant];
  return variants.every((each) => listDeclaredClasses(nemesis, each).includes('restart'))
    ? `the system declares \`inMemory\`; if other nodes must keep the data of one that ends, add \`mustSurvive: ['${kind}']\``
    : null;
}
