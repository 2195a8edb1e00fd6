import { readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import type { System } from '../../core/system.ts';
import {
  type ProtocolDefinition,
  defineProtocol,
} from '../../bundled/protocols/custom/define-protocol.ts';
import { toProtocol } from '../../bundled/protocols/custom/to-protocol.ts';
import { describeSettings, describeSimulation } from './custom-simulation.ts';
import { buildServerCommand, serverPorts, inspectNode, openNode } from './server-program.ts';
import { listImportedFiles, hashSourceFile } from '../custom/source-file.ts';
import { createRespClient } from '../resp/client.ts';
import { toInvocation } from '../resp/invocations.ts';
import { operationNames } from '../resp/operations.ts';
import { transactionNames } from '../resp/transactions.ts';

/** The subdirectory of `dataDir` that holds the protocol's source files. */
const sourceDirectory = 'protocol';

/**
 * Creates a `System` from a user-defined protocol, which the bundled server runs in every world.
 */
export function createProtocolSystem(
  definition: ProtocolDefinition<unknown, unknown>,
  path: string,
): System {
  const { name, summary, nodes = 3, workloads = [] } = defineProtocol(definition);
  const operations = listOperations(definition);
  const protocol = toProtocol(definition);
  const files = collectSourceFiles(path);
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
          ...(protocol.takesInvocations === true && { operation: toInvocation }),
        }),
      inspect: inspectNode,
    },
    traits: {
      defaultNodes: nodes,
      statesNodes: definition.nodes !== undefined,
      hasNoLeader: definition.status === undefined,
    },
    extensions: { workloads },
    settings: describeSettings(name, definition),
    simulation: { ...describeSimulation(definition), createProtocol: () => protocol },
    launch: {
      ports: serverPorts,
      image: { kind: 'bundled' },
      command: (place, chosen) =>
        buildServerCommand(
          'own-protocol',
          { protocol: name, place, settings: chosen, seed: 1 },
          `${place.dataDir}/${files.main}`,
        ),
      files: () => files.texts,
    },
  };
}

/** Throws if an operation could not reach the protocol. */
function listOperations(definition: ProtocolDefinition<unknown, unknown>): readonly string[] {
  const { operations = ['read', 'write'] } = definition;
  const requests: readonly string[] = [...operationNames, ...transactionNames, 'lookup', 'locate'];
  const other = operations.find((op) => !requests.includes(op));
  if (definition.invoke !== undefined || other === undefined) return operations;
  throw new Error(`expected \`invoke\` in a protocol with the operation "${other}", got none`);
}

/**
 * Collects the protocol file and its relative imports, because a container has no other access to
 * them.
 */
function collectSourceFiles(path: string): {
  readonly main: string;
  readonly texts: Readonly<Record<string, string>>;
} {
  const all = listImportedFiles(path);
  let top = dirname(path);
  while (!all.every((each) => each.startsWith(`${top}/`))) top = dirname(top);
  const place = (each: string): string => `${sourceDirectory}/${relative(top, each)}`;
  return {
    main: place(path),
    texts: {
      [`${sourceDirectory}/package.json`]: '{"type":"module"}',
      ...Object.fromEntries(all.map((each) => [place(each), readFileSync(each, 'utf8')])),
    },
  };
}
