import type { Container } from '../core/system/container.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { NodeConfig, PortSpec } from '../core/system/system.ts';
import type { WorldOptions } from '../core/cluster/world.ts';
import { createHostContainer } from './host-program.ts';
import type { ReadyImages } from './images/index.ts';
import { createNodeConfig } from './node-config.ts';

/** What one node runs, and where. */
export interface NodePlan {
  readonly id: NodeId;
  readonly place: NodeConfig;
  readonly ports: readonly PortSpec[];
  readonly image: string;
  /** Its DNS names. */
  readonly aliases: readonly string[];
  readonly container: Container | undefined;
}

/** Decides the image, names, ports and container settings of each node. */
export function planNodes(
  options: WorldOptions,
  images: ReadyImages,
  addresses: ReadonlyMap<NodeId, string>,
): readonly NodePlan[] {
  const { launch } = options.system;
  const systemImage = images.system.reference;
  // The helper's image is the fallback of a system that has no Debian packages.
  const isHostProgram =
    launch.image.kind === 'host' ||
    (images.system.fallback !== undefined && systemImage === images.helper.reference);
  const getPorts = (id: NodeId): readonly PortSpec[] => launch.getPorts?.(id) ?? launch.ports;
  const declared = options.nodes.map((id) => launch.container?.(id));
  const serviceNames = [...declared, ...(launch.companions ?? [])].flatMap(
    (container) => container?.aliases ?? [],
  );
  return options.nodes.map((id, index) => {
    const place = createNodeConfig({ cluster: options.runId, id }, addresses, getPorts);
    const roleImage = images.byNode?.get(id);
    const container =
      isHostProgram && roleImage === undefined
        ? createHostContainer(systemImage, launch.command(place, options.settings), {
            directory: launch.cwd ?? process.cwd(),
            searchPath:
              launch.environment?.(place, options.settings).PATH ?? process.env.PATH ?? '',
          })
        : declared[index];
    // The system's image stands for the first node's, which a definition can override.
    const ownImage = declared[index]?.image;
    const hasOwnImage = ownImage !== undefined && ownImage !== declared[0]?.image;
    const aliases = [
      // A service called n2 need not be the second node, and then the name is the service's.
      ...(serviceNames.includes(id) ? [] : [id]),
      ...[launch.alias?.(id) ?? []].flat(),
      ...(container?.aliases ?? []),
    ];
    return {
      id,
      place,
      ports: getPorts(id),
      image: roleImage ?? (hasOwnImage ? ownImage : systemImage),
      aliases: [...new Set(aliases)],
      container,
    };
  });
}
