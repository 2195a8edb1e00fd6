// Gives the simulator what a user's definition states, in the form that the bundled stores use.
import type { SimulatedSystemDefinition } from '../../bundled/protocols/custom/define-protocol.ts';
import type { BehaviorInvariant, NodeMonitor } from '../../core/protocol/behavior-invariant.ts';
import { defineCoveragePoints, defineKillPoints } from '../../core/protocol/coverage-point.ts';
import { formatGiven } from '../../core/options/definitions.ts';
import type { Invariant } from '../../core/protocol/invariant.ts';
import { assertKnown } from '../../core/options/nearest.ts';
import { type SettingSpec, parseSetting } from '../../core/options/settings.ts';
import { summarizeFields } from '../../core/protocol/state-summary.ts';
import type { SimulationSupport } from '../../core/system/system.ts';
import { createSettingSpecs } from '../custom/settings.ts';

type Definition = SimulatedSystemDefinition<unknown, unknown>;

export function describeSimulation(definition: Definition): SimulationSupport {
  const { invariants = [], behaviorInvariants = [], roundTrips, summarizeState } = definition;
  return {
    invariants: invariants.map(guardInvariant),
    behaviorInvariants: behaviorInvariants.map(guardBehaviorInvariant),
    coveragePoints: [
      ...defineCoveragePoints(definition.coveragePoints ?? {}),
      ...defineKillPoints(definition.killPoints ?? {}),
    ],
    summarizeState: (state, keys) => summarizeState?.(state, keys) ?? summarizeFields(state),
    ...(roundTrips !== undefined && { campaign: { roundTrips } }),
  };
}

/** Returns the settings with the values that a campaign tries. Throws if one of those is not allowed. */
export function describeSettings(
  name: string,
  { settings = {}, swarm = {} }: Definition,
): readonly SettingSpec[] {
  assertKnown(Object.keys(swarm), Object.keys(settings), 'a setting in `swarm`');
  return createSettingSpecs({ name, settings }).map((spec) => {
    const values = (swarm[spec.name] ?? []).map(String);
    for (const value of values) parseSetting(spec, value);
    return { ...spec, swarm: values, wideSwarm: values };
  });
}

/** `false` could mean either that an invariant is violated or that there is no violation. */
function readResult(invariant: string, result: unknown): string | null {
  if (typeof result === 'string' || (result ?? null) === null)
    return (result ?? null) as string | null;
  throw new Error(
    `expected the invariant "${invariant}" to return a description of the violation, or null; got ${formatGiven(result)}`,
  );
}

function guardInvariant(invariant: Omit<Invariant, 'summary'>): Invariant {
  const { name } = invariant;
  return {
    name,
    summary: name,
    watch() {
      const watch = invariant.watch();
      assertKnown(Object.keys(watch), ['check', 'atRest'], `a method of the invariant "${name}"`);
      return {
        check: (node, state) => readResult(name, watch.check(node, state)),
        atRest: (states) => readResult(name, watch.atRest?.(states)),
      };
    },
  };
}

const monitorMethods: readonly (keyof NodeMonitor<unknown>)[] = [
  'requested',
  'received',
  'stored',
  'sent',
  'replied',
];

function guardBehaviorInvariant(invariant: Omit<BehaviorInvariant, 'summary'>): BehaviorInvariant {
  const { name } = invariant;
  return {
    name,
    summary: name,
    watch() {
      const start = invariant.watch();
      return (node) => {
        const monitor = start(node);
        assertKnown(Object.keys(monitor), monitorMethods, `a method of the invariant "${name}"`);
        return {
          requested: (id, request) => monitor.requested?.(id, request),
          received: (from, message) => readResult(name, monitor.received?.(from, message)),
          stored: (write) => readResult(name, monitor.stored?.(write)),
          sent: (to, message) => readResult(name, monitor.sent?.(to, message)),
          replied: (id, reply) => readResult(name, monitor.replied?.(id, reply)),
        };
      };
    },
  };
}
