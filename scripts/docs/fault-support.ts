// Derives the manual's tables of supported faults from the rules by which dtest refuses a fault.
import type { WorldName } from '../../core/cluster/cluster.ts';
import { type Nemesis, isAvailableIn } from '../../core/faults/nemesis.ts';
import type { System } from '../../core/system/system.ts';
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

/** The columns of the tables. */
export const stages: readonly Stage[] = [
  createSimulatedStage('`sim`: protocols', raft),
  createSimulatedStage('`sim`: programs', program),
  ...(['local', 'docker', 'kubernetes', 'existing'] as const).map(createRealStage),
];

const maxNamedExceptions = 3;

/** Returns a cell for each stage, which says whether it has these variants of a fault. */
export function formatSupport(nemesis: Nemesis, variants = nemesis.variants): string[] {
  return stages.map(({ supports }) => {
    const missing = variants.filter((variant) => !supports(nemesis, variant));
    if (missing.length === 0) return '✓';
    if (missing.length === variants.length) return '';
    if (missing.length > maxNamedExceptions) return 'some variants';
    return `✓ except ${missing.map((variant) => `\`${variant}\``).join(', ')}`;
  });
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
