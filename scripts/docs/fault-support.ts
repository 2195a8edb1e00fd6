// Derives the manual's lists of supported faults from the rules by which dtest refuses a fault.
import type { WorldName } from '../../core/cluster/cluster.ts';
import { listWorldsWith, worldTraits } from '../../core/cluster/world-traits.ts';
import { findMissingMechanism, isAvailableIn } from '../../core/faults/mechanisms.ts';
import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import type { System } from '../../core/system/system.ts';
import { codes } from './markdown.ts';
import { raft } from '../../systems/bundled/raft.ts';
import { whySimulatedFaultUnsupported } from '../../worlds/simulator/go/support.ts';

/** A world, or one kind of node in the simulator. */
interface Stage {
  readonly title: string;
  readonly supports: (nemesis: CompleteNemesis, variant: string) => boolean;
}

const program: System = {
  ...raft,
  launch: { ...raft.launch, isUserProgram: true },
  driver: { ...raft.driver, reportsLeader: true },
};

export const stages: readonly Stage[] = [
  createSimulatedStage('simulated protocols', raft),
  createSimulatedStage('simulated programs', program),
  ...listWorldsWith(({ hasRealProcesses }) => hasRealProcesses).map(createRealStage),
];

/** Names a stage, with those of the variants that it lacks. Returns undefined if it has none of them. */
export function formatSupport(
  { title, supports }: Stage,
  nemesis: CompleteNemesis,
  variants: readonly string[],
): string | undefined {
  const missing = variants.filter((variant) => !supports(nemesis, variant));
  if (missing.length === variants.length) return undefined;
  return missing.length === 0 ? title : `${title} (except ${codes(missing)})`;
}

function createSimulatedStage(title: string, system: System): Stage {
  return {
    title,
    supports: (nemesis, variant) =>
      isAvailableIn('sim', nemesis, variant) &&
      whySimulatedFaultUnsupported(system, nemesis.name) === null &&
      whySimulatedFaultUnsupported(system, `${nemesis.name}:${variant}`) === null,
  };
}

function createRealStage(world: WorldName): Stage {
  const { mechanisms, namespaceMechanisms = mechanisms } = worldTraits[world];
  return {
    title: `\`${world}\``,
    supports: (nemesis, variant) =>
      [mechanisms, namespaceMechanisms].some(
        (each) => findMissingMechanism(each, nemesis, variant) === undefined,
      ),
  };
}
