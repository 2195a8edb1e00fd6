// Derives the manual's lists of supported faults from the rules by which dtest refuses a fault.
import type { WorldName } from '../../core/cluster/cluster.ts';
import { type Nemesis, isAvailableIn } from '../../core/faults/nemesis.ts';
import type { System } from '../../core/system/system.ts';
import { codes } from './markdown.ts';
import { raft } from '../../systems/bundled/raft.ts';
import { whySimulatedFaultUnsupported } from '../../worlds/simulator/go/support.ts';

/** A world, or one kind of node in the simulator. */
interface Stage {
  readonly title: string;
  readonly supports: (nemesis: Nemesis, variant: string) => boolean;
}

const program: System = {
  ...raft,
  launch: { ...raft.launch, isUserProgram: true },
  driver: { ...raft.driver, reportsLeader: true },
};

export const stages: readonly Stage[] = [
  createSimulatedStage('simulated protocols', raft),
  createSimulatedStage('simulated programs', program),
  ...(['local', 'docker', 'kubernetes', 'existing'] as const).map(createRealStage),
];

/** Names a stage, with those of the variants that it lacks. Returns undefined if it has none of them. */
export function formatSupport(
  { title, supports }: Stage,
  nemesis: Nemesis,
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
  return {
    title: `\`${world}\``,
    supports(nemesis, variant) {
      // Links between network namespaces carry packets, as in Docker.
      const isLikeDocker = world === 'local' && nemesis.requires?.impairsLinks === true;
      return (
        isAvailableIn(world, nemesis, variant) ||
        (isLikeDocker && isAvailableIn('docker', nemesis, variant))
      );
    },
  };
}
