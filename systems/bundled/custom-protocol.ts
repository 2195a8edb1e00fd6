import { readFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import type { System } from '../../core/system.ts';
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
}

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

/** The simulator needs no bundle, so a failure to make one shows only when a real node misses a package. */
async function collectCode(path: string): Promise<Code> {
  const canBundle = importsPackages(path) && hasLibrary(bundlerName);
  const code = canBundle ? await bundleModule(path).catch(() => undefined) : undefined;
  return code === undefined
    ? copyFiles(path)
    : { main: 'bundle.mjs', files: { 'bundle.mjs': code } };
}

/** Collects the file and its relative imports. */
function copyFiles(path: string): Code {
  const all = listImportedFiles(path);
  let top = dirname(path);
  while (!all.every((each) => each.startsWith(`${top}/`))) top = dirname(top);
  const texts = all.map((each) => [relative(top, each), readFileSync(each, 'utf8')] as const);
  return {
    main: relative(top, path),
    files: { 'package.json': '{"type":"module"}', ...Object.fromEntries(texts) },
  };
}
