import { isDeepStrictEqual } from 'node:util';
import type { WorldName } from '../../../core/cluster/cluster.ts';
import type { CompleteNemesis } from '../../../core/faults/complete-nemesis.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { PlannedFault } from '../../../core/run/run.ts';
import type { System } from '../../../core/system/system.ts';
import type { Subject } from '../analysis/cells.ts';
import { UsageError } from '../../../core/failure.ts';
import { dependsOnLeader, whyLeaderHidden } from '../../../plan/leader-faults.ts';
import { findViolatedAssumption, parseNemesis } from '../../../plan/nemesis-choice.ts';
import { whyFaultUnsupported, whyTooFewNodes } from '../../../plan/worlds/compatibility.ts';
import { nemeses } from '../../../nemesis/index.ts';
import type { NemesisChoice } from '../../../runner/faults/fault-plan.ts';
import { isNullSystem } from './null-systems.ts';

/** A fault type, or one variant of it, as given by the user. */
export interface FaultChoice extends NemesisChoice {
  readonly name: string;
}

/** The fault to inject in a round, and its schedule. */
export interface RoundFault {
  readonly nemesis: CompleteNemesis;
  readonly planned: PlannedFault;
}

export interface FaultScope {
  readonly world: WorldName;
  readonly systems: readonly System[];
  readonly subjects: readonly Subject[];
  readonly nodes: readonly number[];
}

/**
 * Parses `--nemesis`. `none,kill:leader` yields steady-state rounds (`null`) and rounds that kill
 * the leader.
 */
export function parseFaultChoices(
  wanted: readonly string[],
  scope: FaultScope,
): readonly (FaultChoice | null)[] {
  const { world, systems, subjects, nodes } = scope;
  const [roles, ...otherRoles] = systems.map(({ traits }) => traits.roles);
  // A fault can name a role only if all systems have it.
  const isShared = otherRoles.every((other) => isDeepStrictEqual(other, roles));
  const topology = { nodes: Math.min(...nodes), roles: isShared ? roles : undefined };
  const outside = (kind: string): string | null => {
    const clauses = systems.map((system, at) =>
      findViolatedAssumption(system, kind, subjects[at]?.settings ?? {}),
    );
    return clauses.find((clause) => typeof clause === 'string') ?? null;
  };
  const impossible = (kind: string): string | null =>
    systems
      .map((system) => whyFaultUnsupported(system, kind, world))
      .find((clause) => clause !== null) ??
    whyTooFewNodes(kind, topology.nodes) ??
    whyUnmeasurable(kind);
  // The name of a kind selects only the variants that mean the same in every system.
  const hasNoLeader = systems.some(
    ({ driver, traits }) => driver.reportsLeader === false || traits.hasNoLeader,
  );
  const nemesisScope = {
    world,
    mode: 'safety',
    topology,
    hasNoLeader,
    outside,
    impossible,
  } as const;
  const found = [...new Set(wanted)].flatMap((name): (FaultChoice | null)[] => {
    if (name === 'none') return [null];
    const choices = parseNemesis(name, nemesisScope);
    for (const choice of choices) assertLeaderVisible(choice, systems);
    return choices.map((choice) => ({
      ...choice,
      name: name === 'all' ? choice.nemesis.name : name,
    }));
  });
  // A fault that is given both by name and through `all` gets one cell.
  const choices = found.filter(
    (each, at) => found.findIndex((other) => other?.name === each?.name) === at,
  );
  const hasFaults = choices.some((choice) => choice !== null);
  const idle = systems.find(({ name }) => isNullSystem({ system: name }));
  if (hasFaults && idle !== undefined) {
    throw new UsageError(
      `expected --nemesis none with the system "${idle.name}", which cannot fail`,
    );
  }
  return choices;
}

function assertLeaderVisible(
  { nemesis, variants }: NemesisChoice,
  systems: readonly System[],
): void {
  const variant = variants.find((each) => dependsOnLeader(nemesis, each));
  const [why] = systems.flatMap((system) => whyLeaderHidden(system) ?? []);
  if (variant === undefined || why === undefined) return;
  throw new UsageError(`the fault "${nemesis.name}:${variant}" is impossible: ${why}`);
}

function whyUnmeasurable(kind: string): string | null {
  return nemeses[kind]?.requires.holdsTraffic === true
    ? 'it holds clients and traffic back, so a benchmark would measure dtest. For the cost of a failover, use kill:leader'
    : null;
}

/**
 * The fault is active from 2/5 to 2/3 of the round, which leaves time to measure before and after
 * it.
 */
const beginsAt = 0.4;
const endsAt = 2 / 3;

/**
 * Plans the fault of a round. Its variant and targets are random, but the same for all subjects.
 */
export function planRoundFault(
  { name: _, nemesis, variants, ...aim }: FaultChoice,
  {
    seed,
    round,
    roundMs,
  }: { readonly seed: number; readonly round: number; readonly roundMs: number },
): RoundFault {
  const rng = rngOf(seed, `fault of round ${round}`);
  const variant = rng.pick(variants);
  return {
    nemesis,
    planned: {
      atMs: Math.round(roundMs * beginsAt),
      durationMs: Math.round(roundMs * (endsAt - beginsAt)),
      kind: nemesis.name,
      variant,
      ...(dependsOnLeader(nemesis, variant) && { needsLeader: true }),
      draw: rng.int(0, 2 ** 32 - 1),
      ...aim,
    },
  };
}
