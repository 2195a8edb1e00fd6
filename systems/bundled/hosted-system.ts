import type { SimulatedSystemDefinition } from '../../bundled/protocols/custom/define-protocol.ts';
import type { PortSpec, SimulationSupport, System } from '../../core/system/system.ts';
import { createLaunch, createTraits } from '../../core/system/defaults.ts';
import { hashSourceFile } from '../custom/source-file.ts';
import { createRespClient } from '../resp/client.ts';
import { toInvocation } from '../resp/invocations.ts';
import { describeSettings } from './custom-simulation.ts';
import {
  type ServerProgram,
  buildServerCommand,
  inspectNode,
  openNode,
  serverPorts,
} from './server-program.ts';

type Definition = SimulatedSystemDefinition<unknown, unknown> & {
  readonly name: string;
  readonly status?: unknown;
};

/** How dtest runs one kind of user's code. */
interface Hosting {
  readonly takesInvocations: boolean;
  readonly simulation: SimulationSupport;
  readonly program: ServerProgram;
  readonly usesServerClockAndDisk: boolean;
  /** In addition to those of the bundled server. */
  readonly ports?: readonly PortSpec[];
  /** The code that a real node needs, by relative path, because a container has no other access to it. */
  readonly files: Readonly<Record<string, string>>;
  /** The one of those files that the program loads. */
  readonly main: string;
  /** The program's arguments after that file. */
  readonly moreArguments?: readonly string[];
}

/** The subdirectory of `dataDir` that holds the code. */
const codeDirectory = 'protocol';

/** Creates a `System` whose nodes are a user's code, which the bundled server runs in every world. */
export function createHostedSystem(definition: Definition, path: string, hosting: Hosting): System {
  const { name, summary, nodes = 3, workloads = [], operations = ['read', 'write'] } = definition;
  const files = Object.entries(hosting.files).map(
    ([file, text]) => [`${codeDirectory}/${file}`, text] as const,
  );
  return {
    name,
    summary: summary ?? `A custom protocol, ${path}.`,
    file: hashSourceFile(path),
    driver: {
      operations,
      connect: (node, { timeoutMs, clock, name: client }) =>
        createRespClient({
          open: (withinMs) => openNode(node, withinMs, client),
          clock,
          timeoutMs,
          ...(hosting.takesInvocations && { operation: toInvocation }),
        }),
      inspect: inspectNode,
      reportsLeader: definition.status !== undefined,
    },
    traits: createTraits({
      defaultNodes: nodes,
      statesNodes: definition.nodes !== undefined,
      hasNoLeader: definition.status === undefined,
      // `status` reads a node's state between two of its steps.
      leaderReports: { term: 'election' },
    }),
    extensions: { workloads },
    settings: describeSettings(name, definition),
    simulation: hosting.simulation,
    launch: createLaunch({
      ports: [...serverPorts, ...(hosting.ports ?? [])],
      image: { kind: 'bundled' },
      usesServerClockAndDisk: hosting.usesServerClockAndDisk,
      command: (place, settings) =>
        buildServerCommand(
          hosting.program,
          { protocol: name, place, settings, seed: 1 },
          `${place.dataDir}/${codeDirectory}/${hosting.main}`,
          ...(hosting.moreArguments ?? []),
        ),
      files: () => Object.fromEntries(files),
    }),
  };
}
