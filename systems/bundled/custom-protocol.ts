import { dirname, relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { readTextFile } from '../../core/host/text-file.ts';
import { messageOf } from '../../core/message-of.ts';
import type { System } from '../../core/system/system.ts';
import {
  type ProtocolDefinition,
  defineProtocol,
} from '../../bundled/protocols/custom/define-protocol.ts';
import { toProtocol } from '../../bundled/protocols/custom/to-protocol.ts';
import { describeSimulation } from './custom-simulation.ts';
import { bundleModule, bundlerName } from './bundler.ts';
import { createHostedSystem } from './hosted-system.ts';
import { importsPackages, listImportedFiles } from '../custom/source-file.ts';
import { hasLibrary } from '../databases/library.ts';
import { operationNames } from '../resp/operations.ts';
import { transactionNames } from '../resp/transactions.ts';

interface Code {
  readonly main: string;
  readonly files: Readonly<Record<string, string>>;
  readonly moreArguments?: readonly string[];
}

const maxReasonLength = 500;

/** Creates a `System` from a user-defined protocol and the file that exports it. */
export async function createProtocolSystem(
  definition: ProtocolDefinition<unknown, unknown>,
  path: string,
): Promise<System> {
  assertDeliverable(defineProtocol(definition));
  const protocol = toProtocol(definition);
  return createHostedSystem(definition, path, {
    takesInvocations: definition.invoke !== undefined,
    simulation: { ...describeSimulation(definition), createProtocol: () => protocol },
    program: 'own-protocol',
    usesServerClockAndDisk: true,
    ...(await collectCode(path)),
  });
}

/** Throws if an operation could not reach the protocol. */
function assertDeliverable({
  operations = [],
  ...definition
}: ProtocolDefinition<unknown, unknown>): void {
  const requests: readonly string[] = [...operationNames, ...transactionNames, 'lookup', 'locate'];
  const other = operations.find((op) => !requests.includes(op));
  if (definition.invoke !== undefined || other === undefined) return;
  throw new Error(`expected \`invoke\` in a protocol with the operation "${other}", got none`);
}

/**
 * The simulator needs no bundle, and a local node may find the packages without one. So a failure to
 * bundle is passed to the node, which reports it if it misses a package.
 */
async function collectCode(path: string): Promise<Code> {
  if (!importsPackages(path) || !hasLibrary(bundlerName)) return copyFiles(path);
  try {
    return { main: 'bundle.mjs', files: { 'bundle.mjs': await bundleModule(path) } };
  } catch (error) {
    const reason = stripVTControlCharacters(messageOf(error)).replaceAll(/\s+/gu, ' ');
    return { ...copyFiles(path), moreArguments: [reason.slice(0, maxReasonLength)] };
  }
}

/** Collects the file and its relative imports. */
function copyFiles(path: string): Code {
  const all = listImportedFiles(path);
  let top = dirname(path);
  while (!all.every((each) => each.startsWith(`${top}/`))) top = dirname(top);
  const texts = all.map((each) => [relative(top, each), readTextFile(each)] as const);
  return {
    main: relative(top, path),
    files: { 'package.json': '{"type":"module"}', ...Object.fromEntries(texts) },
  };
}
