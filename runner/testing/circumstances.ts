// A short notation for the faults and the declarations under which something is judged.
import type { NodeKind } from '../../core/cluster/world-traits.ts';
import type { System, SystemTraits } from '../../core/system/system.ts';
import { createTraits } from '../../core/system/defaults.ts';
import type { Declared } from '../../core/collections/apply-defaults.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import type { Circumstances } from '../findings/observation.ts';
import { nemeses } from './finished-run.ts';

/** Creates a fault such as `disk:full`, which is healed after two seconds, and over a second later. */
export function createWindow(name: string, target: string, beginNs: number): FaultWindow {
  const [fault = '', variant] = name.split(':');
  const counts = { dropped: null, impaired: null, tally: null, reportsEffect: false };
  const times = { beginNs, activeNs: beginNs, healNs: beginNs + 2e9, endNs: beginNs + 3e9 };
  return { faultId: 0, fault, variant, targets: [target], ...times, ...counts };
}

/** Reads such a fault from `NAME NODE SECOND`, as in `disk:full n1 9`. */
export function parseWindow(text: string, changes: Partial<FaultWindow> = {}): FaultWindow {
  const [name = '', target = '', second] = text.split(' ');
  return { ...createWindow(name, target, Number(second) * 1e9), ...changes };
}

/** Returns a fault whose injection began, but failed. */
export function withoutEffect({ activeNs: _, ...window }: FaultWindow): FaultWindow {
  return window;
}

export interface Setting extends Declared<SystemTraits> {
  readonly faults?: readonly (string | FaultWindow)[];
  /** Default: `real`. */
  readonly nodeKind?: NodeKind;
  readonly constraints?: System['constraints'];
}

/** The fault `custom` stands for one of a system file. */
const declarations: Circumstances['nemeses'] = new Map<string, object>([
  ...nemeses,
  [
    'custom',
    {
      requires: { hasManagedHooks: true, changes: 'files' },
      effects: { violatesAssumption: 'files change' },
    },
  ],
]);

export function createCircumstances(setting: Setting = {}): Circumstances {
  const { faults = [], nodeKind = 'real', constraints, ...traits } = setting;
  return {
    plan: {
      world: nodeKind === 'real' ? 'local' : 'sim',
      settings: {},
      ...(nodeKind === 'program' && { hasOpaqueNodes: true }),
    },
    system: { traits: createTraits(traits), ...(constraints && { constraints }) },
    nemeses: declarations,
    windows: faults.map((each) => (typeof each === 'string' ? parseWindow(each) : each)),
  };
}
