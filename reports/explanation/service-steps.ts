import { describeServiceExit, getServiceExits } from '../../core/cluster/service.ts';
import type { Scene } from '../../diagnosis/scene.ts';
import { type Candidate, decay, weights } from './explanation.ts';

/** A step for each service that is no node, and that ended during the test or failed, before the violation. */
export function listServiceSteps({ facts, toNs }: Scene): Candidate[] {
  const exits = getServiceExits(facts).filter(
    ({ code, atNs }) => atNs <= toNs && (atNs > 0 || code !== 0),
  );
  const lastOfEach = new Map(exits.map((exit) => [exit.service, exit]));
  return decay(
    [...lastOfEach.values()].map((exit) => ({
      kind: 'observation',
      timeNs: exit.atNs,
      nodes: [],
      label: `${exit.service} exited`,
      text: describeServiceExit(exit),
      weight: weights.suspect,
    })),
  );
}
