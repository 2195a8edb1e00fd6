import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { type NodeDefinition, defineNode } from '../../../bundled/async-node/define-node.ts';
import { connectionsPort } from '../../../bundled/async-node/platform.ts';
import {
  type BundleSource,
  createSimulatedProtocol,
} from '../../../bundled/async-node/simulated/runtime.ts';
import type { AsyncNodeState } from '../../../bundled/async-node/to-protocol.ts';
import { entryUrl } from '../../../core/entry-point.ts';
import type { Invariant } from '../../../core/protocol/invariant.ts';
import { summarizeFields } from '../../../core/protocol/state-summary.ts';
import type { SimulationSupport, System } from '../../../core/system/system.ts';
import { bundleNode } from '../bundler.ts';
import { describeSimulation } from '../custom-simulation.ts';
import { createHostedSystem } from '../hosted-system.ts';

const realmUrl = entryUrl('bundled/async-node/simulated/realm/main.ts');

const baselineAdvice =
  'Check the logs of the nodes, that `main` connects them, and that `env.serve` handles each operation by its key. To test the node as it is, set `baseline: false`';

/** Creates a `System` from the definition of an async node and the file that exports it. */
export async function createNodeSystem(
  definition: NodeDefinition<unknown, unknown>,
  path: string,
): Promise<System> {
  const { name, modules, baseline = true, fileSystem } = defineNode(definition);
  const [realm, program] = await Promise.all([
    bundleNode(fileURLToPath(realmUrl)),
    bundleNode(path, modules),
  ]);
  const protocol = createSimulatedProtocol(name, realm, program);
  const system = createHostedSystem(definition, path, {
    takesInvocations: true,
    simulation: {
      ...onDescribedStates(describeSimulation(definition)),
      createProtocol: () => protocol,
      // Each receiver parses its own copy.
      hasImmutableMessages: true,
      canExit: true,
    },
    program: 'async-node',
    usesServerClockAndDisk: false,
    ports: [{ name: connectionsPort, port: 7003, reachedBy: 'peers' }],
    main: 'bundle.cjs',
    files: toFiles(program, path),
  });
  const traits = { ...system.traits, needsBaseline: baseline, baselineAdvice, mayIgnoreKeys: true };
  return { ...system, traits, launch: { ...system.launch, fileSystem } };
}

function toFiles({ code, map }: BundleSource, path: string): Readonly<Record<string, string>> {
  const sourceRoot = pathToFileURL(`${dirname(path)}/`).href;
  return {
    'bundle.cjs': `module.exports = ${code}\n//# sourceMappingURL=bundle.cjs.map\n`,
    'bundle.cjs.map': JSON.stringify({ ...(JSON.parse(map) as object), sourceRoot }),
  };
}

/** Returns a copy of the state that a node describes, or undefined while its `main` runs. */
function describe(node: unknown): unknown {
  return (node as AsyncNodeState).runtime?.program?.inspect();
}

/** Makes the user's functions read the described state of a node instead of its runtime. */
function onDescribedStates(support: SimulationSupport): SimulationSupport {
  const { invariants = [], coveragePoints = [], summarizeState = summarizeFields } = support;
  return {
    ...support,
    invariants: invariants.map(watchDescribedStates),
    coveragePoints: coveragePoints.map((point) => ({
      ...point,
      isReached(node) {
        const state = describe(node);
        return state !== undefined && point.isReached(state);
      },
    })),
    summarizeState(node, keys) {
      const state = describe(node);
      if (state !== undefined) return summarizeState(state as never, keys);
      const status = (node as AsyncNodeState).runtime?.program?.status() ?? {};
      return 'role' in status ? {} : null;
    },
  };
}

function watchDescribedStates(invariant: Invariant): Invariant {
  return {
    ...invariant,
    watch() {
      const watch = invariant.watch();
      return {
        check(id, node) {
          const state = describe(node);
          return state === undefined ? null : watch.check(id, state);
        },
        atRest(nodes) {
          const states = [...nodes].map(([id, node]) => [id, describe(node)] as const);
          return watch.atRest?.(new Map(states.filter(([, state]) => state !== undefined))) ?? null;
        },
      };
    },
  };
}
