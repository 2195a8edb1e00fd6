// Plans without whole classes of faults. A bug that needs such a class cannot show in them.
import { listDeclaredClasses } from '../core/faults/fault-action.ts';
import type { FaultClass } from '../core/faults/fault-class.ts';
import type { System } from '../core/system/system.ts';
import { getNemeses } from './registry/parts.ts';

/** Lists the faults of a system that can cause one of the classes, each as `KIND:VARIANT`. */
export function listFaultsOfClasses(system: System, classes: readonly FaultClass[]): string[] {
  return Object.values(getNemeses(system)).flatMap((nemesis) =>
    nemesis.variants
      .filter((variant) => listDeclaredClasses(nemesis, variant).some((is) => classes.includes(is)))
      .map((variant) => `${nemesis.name}:${variant}`),
  );
}
