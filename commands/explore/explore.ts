import { randomInt } from 'node:crypto';
import { join, resolve } from 'node:path';
import { formatRoles } from '../../core/system/roles.ts';
import { maskData, maskError, maskSecrets } from '../../core/secrets/mask.ts';
import { type System, getDefaultNodes } from '../../core/system/system.ts';
import { mergeValidity } from '../../core/verdict/verdict.ts';
import type { Exploration, ScenarioResult } from '../../core/run/exploration.ts';
import { escapeOutput } from '../../reports/markup/terminal.ts';
import { createNodeNamer } from '../../reports/node-names.ts';
import { tryWriteArtifacts } from '../../results/run-directory.ts';
import { createTimestampedDirectory } from '../../results/timestamped-directory.ts';
import { type SessionTest, openSession } from '../../runner/session.ts';
import { waitUntilReady } from '../../runner/phases/prepare-cluster.ts';
import type { DefinedSystem } from '../../systems/custom/definition.ts';
import { parseDuration } from '../../plan/options/durations.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import { validateOptions } from '../../plan/options/accept.ts';
import { openWorkDirectory } from '../shared/work-directory.ts';
import { ownerMark } from '../../worlds/shared/owner.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { realClock } from '../../worlds/shared/real-clock.ts';
import { findSystem } from '../../plan/registry/find-system.ts';
import { getCurrentProject } from '../shared/saved-data/project.ts';
import { createRunId } from '../shared/runs/run-id.ts';
import type { TestFlags } from '../../plan/options.ts';
import { overrideFlags } from '../../plan/resolve-test.ts';
import { listTestSettings, planSession } from '../../plan/session-plan.ts';
import { type GivenSetting, resolveSettings } from '../../plan/settings.ts';
import { removeLeftovers } from '../../plan/worlds/clean-worlds.ts';
import { assertValidSettings, assertWorldSupported } from '../../plan/worlds/compatibility.ts';
import { chooseWorld } from '../../plan/worlds/worlds.ts';
import { type Case, parsePin } from './cases.ts';
import { toolNames } from './context.ts';
import { selectFaults } from './faults.ts';
import { IdleBehavior } from './idle-behavior.ts';
import { createPinFormat, recordInputs } from './inputs.ts';
import { type ExploreFlags, exploreOptions } from './options.ts';
import { Placeholders } from './placeholders.ts';
import { makePathsRelative, saveExploration } from './save.ts';
import { type ListOptions, exploreList } from './requests/explore-list.ts';
import { assertRequestList } from './requests/validate.ts';
import { Runner } from './runner.ts';
import type { RequestList, Scenario } from './scenario.ts';
import { Search } from './search.ts';
import { assertRestorable } from './snapshot/snapshot.ts';
import { Testbed } from './testbed.ts';
import { createExplorationDocument } from '../../reports/exploration/document.ts';
import { formatVerbose } from '../../reports/document/verbose.ts';
import { listDeclarationsOfRuns } from '../../plan/obligations.ts';
import { applyRecord, recordNamedFaults } from './record.ts';

/** The options of `explore`: the flags of `dtest explore` in camel case, and progress callbacks. */
export interface ExploreOptions extends ExploreFlags, ProgressOptions<string> {}

/**
 * Starts a system, and runs a scenario without faults, then with each fault at each statement
 * and with interleavings of its concurrent requests. The scenario is a function with assertions, or
 * a list of requests. Unless the verdict is valid, it rejects with an
 * error that shows the failure and has the `Exploration` as `exploration`.
 */
export async function explore<Role extends string = string, Fixture = undefined>(
  system: string | DefinedSystem<Role>,
  scenario: Scenario<NoInfer<Role>> | RequestList<NoInfer<Role>, Fixture>,
  options: ExploreOptions = {},
): Promise<Exploration> {
  const name = typeof scenario === 'function' ? scenario.name || 'scenario' : 'requests';
  const scenarios = { [name]: scenario as Scenario | RequestList };
  const exploration = await exploreScenarios(system, scenarios, options).catch((error: unknown) => {
    maskError(error);
    throw error;
  });
  if (exploration.valid === 'valid') return exploration;
  const formatPin = createPinFormat(exploration);
  const document = createExplorationDocument(exploration, formatPin);
  const error = new Error(escapeOutput(formatVerbose(document, { width: Infinity })));
  // Test runners print the enumerable properties of an error.
  throw Object.defineProperty(error, 'exploration', { value: exploration });
}

/** Far from Unix times in seconds, which statements also mention. */
const idRange = [1_000_000_000, 1_400_000_000] as const;

interface ScenarioSource {
  /** The file that exports the scenarios. */
  readonly file?: string;
  /** The options of the project's configuration, which the others override. Default: none. */
  readonly configured?: TestFlags;
  /** Replaces the option `pin`, which applies to every scenario. */
  readonly pinsByScenario?: ReadonlyMap<string, readonly Case[]> | undefined;
  /** Added to those of each scenario that does not fail. */
  readonly warnings?: readonly string[];
}

/** Explores scenarios one after the other on one cluster, and saves the result. */
export async function exploreScenarios(
  given: string | DefinedSystem,
  scenarios: Readonly<Record<string, Scenario | RequestList>>,
  all: ExploreOptions & ScenarioSource,
): Promise<Exploration> {
  const {
    file,
    configured = {},
    pinsByScenario,
    warnings = [],
    signal,
    onProgress,
    onNote,
    ...flags
  } = all;
  const startedAt = new Date();
  const options = validateOptions(exploreOptions, flags);
  const limits = { ...parseLimits(options), pinsByScenario };
  const system = await findSystem(given);
  assertExplorable(system);
  assertValidLists(scenarios, system);
  const { plan, settings } = planExploration(
    system,
    overrideFlags(configured, { set: options.set }),
  );
  const topology = { nodes: plan.nodes, roles: system.traits.roles ?? [] };
  const { world } = await chooseWorld('local', system);
  onNote?.(
    `dtest explore · ${system.name}${topology.nodes === 0 ? '' : ` · ${formatRoles(topology.roles)}`}`,
  );
  for (const line of await removeLeftovers(world)) onNote?.(line);

  const parent = join(options.store, `explore-${system.name.replaceAll(/[^\w.-]/g, '-')}`);
  const directory = await createTimestampedDirectory(parent, startedAt);
  let results: readonly ScenarioResult[] = [];
  const placeholders = new Placeholders([resolve(directory.path), getCurrentProject()]);
  const nameNodes = createNodeNamer(topology);
  try {
    await using undo = new AsyncDisposableStack();
    const workDir = undo.use(await openWorkDirectory(directory.path, world.name)).path;
    onProgress?.('starting the system');
    const onLog = (node: string, log: string) =>
      saveLog(directory.path, node, placeholders.hide(maskSecrets(log)));
    const runId = createRunId('explore', system.name);
    const cluster = { runId, owner: ownerMark(), keep: false, workDir };
    const test = { system, world, plan, clock: realClock, cluster };
    const listener = { signal, onLog, onNote: (line: string) => onNote?.(nameNodes(line)) };
    const needs = { linkFaults: false, statements: true };
    const session = undo.use(await openSession(test, needs, listener));
    const launchedMs = performance.now();
    await waitUntilReady(session, listener);
    const testbed = undo.use(new Testbed(session, await session.watch(), await session.watch()));
    testbed.startMs = performance.now() - launchedMs;
    results = await searchAll(scenarios, { ...limits, testbed, placeholders, signal }, onProgress);
  } catch (error) {
    if (error instanceof Error) error.message = nameNodes(error.message);
    if (!results.some(hasFailure)) throw error;
    onNote?.(`warning: ${messageOf(error)}`);
  }

  const owedFaults = limits.pins.length > 0 || pinsByScenario !== undefined ? [] : options.faults;
  const obligations = [
    ...recordNamedFaults(owedFaults, results),
    ...listDeclarationsOfRuns(system),
  ];
  results = applyRecord(results, obligations);
  const exploration: Exploration = maskData({
    schema: 2,
    valid: mergeValidity(results.map(({ valid }) => valid)),
    system: system.name,
    startedAt: startedAt.toISOString(),
    elapsedMs: Date.now() - startedAt.getTime(),
    path: directory.path,
    scenarios: results.map((each) =>
      each.valid === 'invalid' ? each : { ...each, warnings: [...each.warnings, ...warnings] },
    ),
    obligations,
    inputs: recordInputs(options, settings, plan, file),
  });
  for (const line of await saveExploration(exploration)) onNote?.(`warning: ${line}`);
  return exploration;
}

/** Returns the plan of the cluster, and the settings that are not defaults. */
function planExploration(
  system: System,
  flags: TestFlags,
): { readonly plan: SessionTest['plan']; readonly settings: readonly GivenSetting[] } {
  const given = listTestSettings(system, flags);
  const settings = resolveSettings(system, given);
  const nodes = getDefaultNodes(system);
  assertValidSettings(system, settings, nodes);
  // Only the local world has statement proxies.
  assertWorldSupported(system, 'local');
  const { plan } = planSession(system, flags, { world: 'local', settings });
  return { plan: { ...plan, nodes }, settings: given };
}

async function searchAll(
  scenarios: Readonly<Record<string, Scenario | RequestList>>,
  options: Limits & ScenarioSource & Pick<ListOptions, 'testbed' | 'placeholders' | 'signal'>,
  onProgress: ExploreOptions['onProgress'],
): Promise<readonly ScenarioResult[]> {
  const results: ScenarioResult[] = [];
  let id = randomInt(...idRange);
  const nextId = () => ++id;
  for (const [name, scenario] of Object.entries(scenarios)) {
    const report = (message: string): void => onProgress?.(`${name} · ${message}`);
    const pins = options.pinsByScenario?.get(name) ?? options.pins;
    const idle = new IdleBehavior(options.testbed);
    const own = { ...options, pins, name, nextId, idle, uncaught: [], onProgress: report };
    const ended = await (typeof scenario === 'function'
      ? new Search(own, new Runner({ ...own, scenario })).run()
      : exploreList(scenario, own));
    results.push(options.placeholders.hideInResult(maskData(ended.result)));
    if ('error' in ended && !results.some(hasFailure)) throw ended.error;
  }
  return results;
}

/** An error of the harness must not discard such a result. */
function hasFailure({ valid, failures }: ScenarioResult): boolean {
  return valid === 'invalid' || failures.length > 0;
}

type Limits = Omit<
  ListOptions,
  'name' | 'idle' | 'uncaught' | 'testbed' | 'placeholders' | 'nextId' | 'signal' | 'onProgress'
>;

function parseLimits(options: ReturnType<typeof validateOptions<typeof exploreOptions>>): Limits {
  const { pairs, preemptions, maxFailures } = options;
  try {
    return {
      pairs,
      preemptions,
      maxFailures,
      faults: selectFaults(options.faults),
      basicFaults: selectFaults(
        options.faults.map((name) => (name === 'default' ? 'reset' : name)),
      ),
      pins: (options.pin ?? []).flatMap(parsePin),
      timeMs: options.time === undefined ? undefined : parseDuration(options.time, '--time'),
      timeoutMs: parseDuration(options.timeout, '--timeout'),
      delayMs: parseDuration(options.delay, '--delay'),
    };
  } catch (error) {
    throw new UsageError(messageOf(error));
  }
}

function assertValidLists(scenarios: Readonly<Record<string, unknown>>, system: System): void {
  for (const [name, scenario] of Object.entries(scenarios)) {
    if (typeof scenario === 'function') continue;
    assertRequestList(name, scenario);
    assertRestorable(system.launch.databases);
  }
}

function assertExplorable({ name, traits, launch }: System): void {
  if (traits.roles === undefined) {
    throw new UsageError(
      `expected a system with \`roles\`, such as { db: postgres(), web: { nodes: 1, command } }, but ${name} has none`,
    );
  }
  const names = [
    ...traits.roles.map((role) => role.name),
    ...launch.databases.map(({ role }) => role),
  ];
  const taken = names.find((role) => toolNames.includes(role));
  if (taken === undefined) return;
  throw new UsageError(
    `expected roles that are not called ${toolNames.join(', ')}, got ${taken}; rename it`,
  );
}

async function saveLog(path: string, node: string, log: string): Promise<void> {
  const content = makePathsRelative(log, path);
  await tryWriteArtifacts({ path }, [{ path: `nodes/${node}/node.log`, content }]);
}
