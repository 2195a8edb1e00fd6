import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { commonPatterns } from '../../checkers/log-patterns.ts';
import { assertKnown } from '../../core/options/nearest.ts';
import type { System } from '../../core/system/system.ts';
import { discoverSecrets } from '../../core/secrets/discover.ts';
import { addPublicTexts } from '../../core/secrets/mask.ts';
import { type NodeDefinition, isNodeDefinition } from '../../bundled/async-node/define-node.ts';
import {
  type ProtocolDefinition,
  isProtocolDefinition,
} from '../../bundled/protocols/custom/define-protocol.ts';
import { nemeses } from '../../nemesis/index.ts';
import { systems } from '../../systems/index.ts';
import { ComposeError } from '../../systems/custom/compose/compose-error.ts';
import type { SystemDefinition } from '../../systems/custom/definition.ts';
import { getErrorCode } from '../../systems/custom/outcomes.ts';
import { createDatabase } from '../../systems/databases/index.ts';
import { createCustomWorkload } from '../../workloads/custom-workload.ts';
import { workloads } from './workloads.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { lookUp } from '../../core/collections/lookup.ts';

/**
 * Resolves `--system`: a bundled system, a file such as `./my-system.ts`, a Maelstrom program such
 * as `maelstrom:python3 echo.py`, or a definition passed to the library. Throws `UsageError`
 * otherwise.
 */
export async function findSystem(given: string | SystemDefinition<unknown>): Promise<System> {
  if (typeof given === 'string' && given.startsWith('maelstrom:')) {
    discoverSecrets(given, process.env);
    const { createMaelstromSystem } = await import('../../systems/maelstrom/index.ts');
    return loadAndValidate('--system', () => createMaelstromSystem(given));
  }
  if (typeof given === 'string' && !isPath(given)) return getBundledSystem(given);
  const [{ loadSystem, createSystemFromDefinition }, { importFile }] = await Promise.all([
    import('../../systems/custom/load.ts'),
    import('../../systems/custom/import-file.ts'),
  ]);
  if (typeof given !== 'string') {
    if (isHostedDefinition(given))
      throw new UsageError(
        'expected the path of the file that defines the node, got its definition',
      );
    return loadAndValidate(given.name, () => createSystemFromDefinition(given));
  }
  const path = resolve(given);
  if (!existsSync(path)) throw new UsageError(`expected a system, found no file at ${given}`);
  return loadAndValidate(given, async () => {
    const exported = await importFile(path).catch(explainImport);
    if (!isHostedDefinition(exported)) return loadSystem(path);
    const system = hostedSystems.get(exported) ?? createHostedSystem(exported, path);
    hostedSystems.set(exported, system);
    return system;
  });
}

/** A module that a package misses may be one that an async node replaces. */
function explainImport(error: unknown): never {
  if (!getErrorCode(error).endsWith('MODULE_NOT_FOUND')) throw error;
  // `import` names the importer in the message, and `require` in a field.
  const [problem, named] = messageOf(error).split('\n', 1).join().split(' imported from ');
  const importer = named ?? (error as { requireStack?: string[] }).requireStack?.[0];
  if (importer?.includes('/node_modules/') !== true) throw error;
  throw new Error(
    `${String(problem)} imported from ${importer}; install it, or, if \`modules\` of an async node replaces it, load the package with await import() in \`main\``,
  );
}

type HostedDefinition = NodeDefinition<unknown, unknown> | ProtocolDefinition<unknown, unknown>;

/** A campaign loads its system for every seed, and must bundle it only once. */
const hostedSystems = new WeakMap<HostedDefinition, Promise<System>>();

function isHostedDefinition(value: unknown): value is HostedDefinition {
  return isProtocolDefinition(value) || isNodeDefinition(value);
}

async function createHostedSystem(definition: HostedDefinition, path: string): Promise<System> {
  return isProtocolDefinition(definition)
    ? (await import('../../systems/bundled/custom-protocol.ts')).createProtocolSystem(
        definition,
        path,
      )
    : (await import('../../systems/bundled/async-node/create-system.ts')).createNodeSystem(
        definition,
        path,
      );
}

/** Returns the bundled system of that name. */
export function getBundledSystem(name: string): System {
  if (isPath(name)) {
    throw new UsageError(
      `expected a system that can be simulated, got ${name}; test yours with dtest run --system ${name}`,
    );
  }
  return createDatabase(name) ?? lookUp('system', systems, name);
}

/** Returns whether the text looks like a file path: it has a separator or a script extension. */
export function isPath(text: string): boolean {
  return /[/\\]|\.[cm]?[jt]s$/.test(text);
}

/**
 * Bundled systems that were added after the first release. Existing programs may pass definitions
 * with these names.
 */
const sharedNames = new Set(['cassandra', 'consul', 'mongodb', 'valkey-cluster']);

/** Faults that depend on a system's own API, so that a custom system supplies them. */
const suppliedFaults = new Set(
  Object.keys(nemeses).filter((name) => nemeses[name]?.requires.administers !== undefined),
);

/** Masking these words would change a command or a verdict. */
const vocabulary = [
  ...Object.keys({ ...workloads, ...nemeses }),
  ...commonPatterns.map(({ expression }) => expression.source),
];

/**
 * Loads a system and rejects names that are already taken, because plans refer to systems by name.
 */
async function loadAndValidate(
  what: string,
  load: () => Promise<System> | System,
): Promise<System> {
  try {
    addPublicTexts(vocabulary);
    const system = await load();
    assertIdentifiable(system);
    const { workloads: ownWorkloads = [], nemeses: ownFaults = [] } = system.extensions ?? {};
    assertNamesAvailable(workloads, ownWorkloads.map(createCustomWorkload));
    assertNamesAvailable(
      nemeses,
      ownFaults.filter(({ name }) => !suppliedFaults.has(name)),
    );
    assertSurvivable(system);
    return system;
  } catch (error) {
    if (error instanceof ComposeError) throw new UsageError(error.message);
    throw new UsageError(`${what}: ${messageOf(error)}`);
  }
}

/** A plan tells a system from a bundled one of the same name by its file. */
function assertIdentifiable({ name, file, simulation }: System): void {
  const isSystemFile = file !== undefined && simulation === undefined;
  if (isSystemFile || sharedNames.has(name) || !Object.hasOwn(systems, name)) return;
  throw new Error(
    `expected a name that dtest does not use itself, got "${name}"; rename the system, or pass its file instead of its definition`,
  );
}

function assertSurvivable({ traits, extensions }: System): void {
  const { mustSurvive, isInMemory } = traits;
  const known = [...Object.values(nemeses), ...(extensions?.nemeses ?? [])]
    .filter(
      ({ effects, requires }) =>
        effects.mayCrashNodes ||
        effects.violatesAssumption !== undefined ||
        requires.changes === 'clock',
    )
    .map(({ name }) => name);
  // A store in memory gets no kills unless it claims that its replicas keep the data.
  if (isInMemory) known.push('kill');
  assertKnown(mustSurvive, known, 'faults in `mustSurvive` under which a node may otherwise exit');
}

function assertNamesAvailable(known: object, own: readonly { readonly name: string }[] = []): void {
  const taken = own.find(({ name }) => Object.hasOwn(known, name));
  if (taken === undefined) return;
  throw new Error(`expected a name that dtest does not use itself, got "${taken.name}"`);
}
