import { type FaultClass, faultClasses } from './fault-class.ts';
import type { FaultSpan } from './fault-spans.ts';
import type { Nemesis } from './nemesis.ts';

/** What the nemeses declare about themselves, by name. Reports know a fault only through this. */
export type FaultDeclarations = ReadonlyMap<
  string,
  Pick<Nemesis, 'effects' | 'evidence' | 'requires'>
>;

/**
 * What a fault does to its targets. `stops` keeps them down until it is healed, whereas `crashes` ends
 * and restarts them at moments that the history does not have.
 */
export type FaultAction =
  | 'stops'
  | 'crashes'
  | 'pauses'
  | 'cuts'
  | 'fails-calls'
  | 'runs-hooks'
  | 'other';

/** Without a declaration, as in an imported history, it has only the fault's own events to go by. */
export function getFaultAction(span: FaultSpan, nemeses?: FaultDeclarations): FaultAction {
  const { name, variant = '', cut = [], reports } = span;
  const { effects = {}, evidence = {}, requires = {} } = nemeses?.get(name) ?? {};
  const { unrecordedRestarts = [] } = evidence;
  if (requires.hasManagedHooks === true) return 'runs-hooks';
  if (requires.changes === 'disk' && effects.mayCrashNodes === true)
    return effects.delayingVariants?.includes(variant) === true ? 'other' : 'fails-calls';
  if (unrecordedRestarts === 'all' || unrecordedRestarts.includes(variant)) return 'crashes';
  if (cut.length > 0 || evidence.counter === 'cut-links') return 'cuts';
  if (effects.holdsProcess === 'paused') return 'pauses';
  const restarts = evidence.restartsWith !== undefined || reports.end.running !== undefined;
  return restarts || effects.holdsProcess === 'down' ? 'stops' : 'other';
}

/** Lists the classes that a variant of a fault can cause. A fault that declares nothing has none. */
export function listDeclaredClasses(
  {
    effects = {},
    evidence = {},
    requires = {},
  }: Pick<Nemesis, 'effects' | 'evidence' | 'requires'>,
  variant: string,
): readonly FaultClass[] {
  if (effects.listClasses !== undefined) return effects.listClasses(variant);
  if (effects.delayingVariants?.includes(variant) === true) return ['cut-or-pause'];
  const canCause: Record<FaultClass, boolean> = {
    restart:
      effects.holdsProcess === 'down' ||
      effects.mayCrashNodes === true ||
      evidence.restartsWith !== undefined,
    'lost-writes': evidence.endangers !== undefined,
    'cut-or-pause': requires.cutsLinks === true || effects.holdsProcess === 'paused',
  };
  return faultClasses.filter((each) => canCause[each]);
}
