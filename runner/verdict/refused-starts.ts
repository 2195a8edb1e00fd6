/* Tells a node that refused to start while the cluster was disturbed from one that cannot recover. */
import type { FaultWindow } from '../faults/fault-windows.ts';
import type { Circumstances } from '../findings/observation.ts';
import { type Lifetime, hasStarted } from './lifetimes.ts';

export interface RefusedStarts {
  /** Processes that exited at their start during a fault, or during the retries that followed. */
  readonly refused: ReadonlySet<Lifetime>;
  /** Those of them that started after the last fault was healed, of nodes that never came back. */
  readonly final: ReadonlySet<Lifetime>;
}

/** Finds the refused starts among the processes of all nodes, which are in order for each node. */
export function findRefusedStarts(
  lifetimes: readonly Lifetime[],
  context: Circumstances,
): RefusedStarts {
  const refused = new Set<Lifetime>();
  const final = new Set<Lifetime>();
  const healedNs = Math.max(0, ...context.windows.map(({ healNs, beginNs }) => healNs ?? beginNs));
  for (const own of Map.groupBy(lifetimes, ({ node }) => node).values()) {
    let streak: Lifetime[] = [];
    for (const lifetime of own) {
      if (hasStarted(lifetime)) streak = [];
      else if (lifetime.exit === undefined || lifetime.startNs <= 0) continue;
      else if (mustStart(lifetime, context)) continue;
      else if (streak.length > 0 || wasDisturbed(lifetime, lifetimes, context)) {
        streak.push(lifetime);
        refused.add(lifetime);
      }
    }
    for (const lifetime of streak) if (lifetime.startNs > healedNs) final.add(lifetime);
  }
  return { refused, final };
}

/** Whether the process started under a fault that the system declares it survives. */
function mustStart(lifetime: Lifetime, { system, windows }: Circumstances): boolean {
  return windows.some(
    (window) =>
      system.traits?.mustSurvive?.includes(window.fault) === true &&
      window.targets.includes(lifetime.node) &&
      overlaps(window, lifetime),
  );
}

/** Whether a peer was down or still starting, or a fault was active other than the node's own restart. */
function wasDisturbed(
  lifetime: Lifetime,
  all: readonly Lifetime[],
  { windows, nemeses }: Circumstances,
): boolean {
  const { node, startNs, endNs } = lifetime;
  const serving = all.filter(
    (other) => (other.respondedNs ?? Infinity) <= startNs && other.endNs >= endNs,
  );
  const servingNodes = new Set([node, ...serving.map((other) => other.node)]);
  if (all.some((other) => !servingNodes.has(other.node))) return true;

  const stops = all.filter((other) => other.node === node && other.exit === undefined);
  const isOwnRestart = (window: FaultWindow): boolean => {
    const { cutsLinks = false, impairsLinks = false } = nemeses.get(window.fault)?.requires ?? {};
    if (cutsLinks || impairsLinks || window.targets.some((target) => target !== node)) return false;
    return stops.some((stop) => stop.endNs >= window.beginNs && stop.endNs <= startNs);
  };
  return windows.some((window) => overlaps(window, lifetime) && !isOwnRestart(window));
}

function overlaps(window: FaultWindow, { startNs, endNs }: Lifetime): boolean {
  return window.activeNs !== undefined && window.beginNs <= endNs && window.endNs >= startNs;
}
