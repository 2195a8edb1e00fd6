// Whether the records show a failover. A story may tell of one only then.
import { findRolesAt } from '../roles.ts';
import type { Records, Scene } from '../scene.ts';
import type { Disruption } from './disruptions.ts';

/**
 * Whether the run has counted a failover, or has no such count, like the history of another tool.
 * Without one, `not tried` lists the failover, and a write through another node does not show any.
 */
function mayHaveFailedOver({ results }: Records): boolean {
  return results.exercised?.failovers !== 0;
}

/** Whether another node took over from a disrupted node by a certain time. */
export function hasFailedOver(
  { node, span, fromNs }: Disruption,
  untilNs: number,
  scene: Scene,
): boolean {
  if (!mayHaveFailedOver(scene)) return false;
  const { to = null } = span.reports.end.failover ?? {};
  if (to !== null && span.targets.includes(node)) return true;
  if (findRolesAt(scene.roles, fromNs).get(node)?.leads === undefined) return false;
  return scene.roles.some(
    (change) =>
      change.node !== node &&
      change.leads !== undefined &&
      change.timeNs > fromNs &&
      change.timeNs <= untilNs,
  );
}
