import type { WorldName } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { formatRoles } from '../../core/system/roles.ts';
import type { Plan } from '../../core/run/run.ts';
import { type Validity, mergeValidity } from '../../core/verdict/verdict.ts';
import type { SystemDefinition } from '../../systems/custom/definition.ts';
import { listScenarios } from '../../systems/custom/import-file.ts';
import { findOpenItems } from '../../systems/custom/open-items.ts';
import { parseDuration } from '../../plan/options/durations.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { listSupportedWorkloads, resolveParts } from '../../plan/registry/parts.ts';
import { plural } from '../../reports/format.ts';
import { type System, getDefaultNodes } from '../../core/system/system.ts';
import { maskData } from '../../core/secrets/mask.ts';
import { buildWithProgress } from '../../plan/program.ts';
import type { TestFlags } from '../../plan/options.ts';
import { overrideFlags } from '../../plan/resolve-test.ts';
import { listTestSettings } from '../../plan/session-plan.ts';
import { resolveSettings } from '../../plan/settings.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { withLocalFallback } from '../shared/runs/local-fallback.ts';
import { removeLeftovers } from '../../plan/worlds/clean-worlds.ts';
import {
  assertValidSettings,
  assertWorldSupported,
  whyNotSimulatedByCommand,
} from '../../plan/worlds/compatibility.ts';
import { type WorldChooser, guessWorld } from '../../plan/worlds/worlds.ts';
import { proposeEdits } from './edits.ts';
import { tryProcedures } from './procedures.ts';
import { type TryCheck, getCheckValidity } from './try-check.ts';
import { type TryFlags, tryOptions } from './options.ts';
import { tryWithProposals } from './try-hypotheses.ts';
import { assertUnmasked } from '../../plan/masked-settings.ts';
import { openTemporaryWorkDirectory } from '../shared/work-directory.ts';
import { getProcedure } from '../../runner/procedure.ts';
import type { Workload } from '../../core/workload/workload.ts';

/** The options of `trySystem`: the flags of `dtest try` in camel case, and progress callbacks. */
export interface TryOptions extends TryFlags, ProgressOptions<string> {
  /**
   * A file such as `./my-system.ts`, the result of `defineSystem`, or a name from `dtest list
   * systems`.
   */
  readonly system: string | SystemDefinition<unknown>;
}

/** The result of `trySystem`. */
export interface TryResult {
  /**
   * `invalid` if something must be fixed first; `unknown` if a run would prove less than it appears
   * to.
   */
  readonly valid: Validity;
  readonly system: string;
  readonly world: WorldName;
  /** Why the nodes ran locally although dtest had chosen Docker. Absent otherwise. */
  readonly worldFallback?: string;
  readonly nodes: number;
  /** The roles of the nodes. Absent if the system declares none. */
  readonly roles?: Plan['roles'];
  /** The checks, in the order in which they ran. */
  readonly findings: readonly TryCheck[];
  /** The workloads that the system supports, the default one first. */
  readonly workloads: readonly string[];
  /** The scenarios that its file exports for `dtest explore`. Absent if there are none. */
  readonly scenarios?: readonly string[];
  /** What keeps the simulator from running the system. Absent if nothing does. */
  readonly notSimulated?: string;
  /** The parts of the system's Compose files that are not applied. Absent if there are none. */
  readonly warnings?: readonly string[];
  /** What each node and each other service printed. Of a long log, the first and last errors and the end. */
  readonly logs: Readonly<Record<NodeId, readonly string[]>>;
}

/**
 * Smoke-tests a system definition: each operation against its expected response, a dead node, cut
 * links and a restart on existing data. Rejects only for an invalid option or a failure of the
 * environment.
 */
export async function trySystem(call: TryOptions): Promise<TryResult> {
  return tryConfigured(call, {});
}

/** Like `trySystem`, with the options of a project's configuration, which those of the call override. */
export async function tryConfigured(call: TryOptions, configured: TestFlags): Promise<TryResult> {
  const { nodes, timeout, set } = call;
  const flags = overrideFlags(configured, { nodes, timeout, set });
  const merged = { ...call, nodes: flags.nodes, timeout: flags.timeout };
  return withLocalFallback(call, (chooseWorld) => tryInWorld(merged, flags, chooseWorld));
}

async function tryInWorld(
  call: TryOptions,
  flags: TestFlags,
  chooseWorld: WorldChooser,
): Promise<TryResult> {
  const { system: given, signal, onProgress, onNote, ...rest } = call;
  const options = validateOptions(tryOptions, rest);
  const system = await findSystem(given);
  const timeoutMs = parseDuration(options.timeout, '--timeout');
  const settings = resolveSettings(system, listTestSettings(system, flags));
  assertUnmasked(settings);
  const scenarios = await listScenarios(system);
  const workloads = listSupportedWorkloads(system);
  const tested = restrictWorlds(system, workloads, scenarios);
  assertWorldSupported(tested, guessWorld(options.world, tested));
  const nodes = options.nodes ?? getDefaultNodes(system);
  const {
    warnings = [],
    traits: { roles },
  } = system;
  const notSimulated = await whyNotSimulatedByCommand(system);
  const common = {
    ...(notSimulated === null ? {} : { notSimulated }),
    ...(scenarios.length === 0 ? {} : { scenarios }),
    ...(warnings.length === 0 ? {} : { warnings }),
    system: system.name,
    nodes,
    ...(roles === undefined ? {} : { roles }),
    workloads: workloads.map(({ name }) => name),
  };
  const open = checkOpenItems(system);
  if (open.length > 0) {
    const world = guessWorld(options.world, system);
    return { ...common, valid: 'invalid', world, findings: open, logs: {} };
  }
  assertValidSettings(system, settings, nodes);
  const { world, why, worldFallback } = await chooseWorld(options.world, tested, options);
  onNote?.(`dtest try · ${system.name} · ${world.name} (${why}) · ${plural(nodes, 'node')}`);
  if (roles !== undefined) onNote?.(`roles: ${formatRoles(roles)}`);
  for (const warning of warnings) onNote?.(`warning: ${warning}`);
  for (const line of await removeLeftovers(world)) onNote?.(line);
  await buildWithProgress(system, world.name, onNote);
  await using directory = await openTemporaryWorkDirectory('try', system, world.name);
  const workDir = directory.path;
  const request = {
    system,
    world,
    nodes,
    settings,
    flags,
    timeoutMs,
    workDir,
    hasNoClient: hasNoClient(workloads, scenarios),
    signal,
    onProgress,
    onNote,
  };
  const work = () => tryWithProposals({ ...request, changes: [] });
  const tried = await (world.time === undefined ? work() : world.time.run(work));
  const checks = [...tried.findings, ...(await tryProcedures(request, tried))];
  const findings = proposeEdits(system, checks, { shouldApply: options.apply });
  const finalRoles = tried.system.traits.roles;
  return maskData({
    ...common,
    nodes: tried.nodes,
    ...(finalRoles !== undefined && { roles: finalRoles }),
    valid: mergeValidity(findings.map(getCheckValidity)),
    world: world.name,
    ...(worldFallback !== undefined && { worldFallback }),
    findings,
    logs: tried.logs,
  });
}

function checkOpenItems({ file }: System): TryCheck[] {
  return findOpenItems(file).map(({ location, text, advice }) => ({
    did: `read ${location}`,
    came: text,
    expected: 'no placeholder',
    result: 'wrong',
    next: advice,
  }));
}

/** If only a workload without a client can test a system, only its worlds are of use. */
function restrictWorlds(
  system: System,
  workloads: readonly Workload[],
  scenarios: readonly string[],
): System {
  const isRestricted = scenarios.length === 0 && hasNoClient(workloads, scenarios);
  return isRestricted ? resolveParts(workloads[0]?.name, system).system : system;
}

function hasNoClient(workloads: readonly Workload[], scenarios: readonly string[]): boolean {
  const isTestable = workloads.length + scenarios.length > 0;
  return isTestable && workloads.every((each) => !getProcedure(each).needs.client);
}
