import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import type {
  Build,
  Container,
  Dependency,
  HealthCheck,
  Mount,
} from '../../../core/system/container.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { isConfinedCapability, isEngineSocket } from './host-access.ts';
import type { Variables } from './interpolate.ts';
import {
  type BuildModel,
  type ComposeModel,
  type FileDefinition,
  type HealthCheckModel,
  type ServiceModel,
  type VolumeModel,
  isMapping,
  mapValues,
  parseBoolean,
} from './model.ts';
import { inheritVariables, resolveEnvironment } from './resolve.ts';
import { findStaticAddress } from './static-addresses.ts';

/** The project that a service belongs to. */
export interface ProjectContext {
  readonly model: ComposeModel;
  /** The directory of the first Compose file. */
  readonly directory: string;
  readonly variables: Variables;
  /** The names of the services that are started. */
  readonly enabled: ReadonlySet<string>;
}

/** Converts a service to the settings of its containers. `unapplied.ts` names what this leaves out. */
export function createContainer(
  name: string,
  service: ServiceModel,
  project: ProjectContext,
): Container {
  const { image, build, command, entrypoint, user, working_dir: directory, hostname } = service;
  if (image === undefined && build === undefined) {
    throw new Error('expected `image` or `build`, got neither');
  }
  const { volumes = [], healthcheck, stop_signal: stopSignal, platform = '' } = service;
  const healthCheck = healthcheck && parseHealthCheck(healthcheck);
  const staticAddress = findStaticAddress(service, project);
  return {
    image: image ?? `${project.model.name}-${name}`.toLowerCase(),
    ...(build === undefined ? {} : { build: parseBuild(build, service, project.variables) }),
    ...(platform === '' ? {} : { platform }),
    environment: resolveEnvironment(service, project.variables),
    ...(entrypoint == null ? {} : { entrypoint }),
    ...(command == null ? {} : { command }),
    ...(user === undefined ? {} : { user: String(user) }),
    ...(directory === undefined ? {} : { cwd: directory }),
    ...(hostname === undefined ? {} : { hostname }),
    ...(healthCheck === undefined ? {} : { healthCheck }),
    ...(stopSignal === undefined ? {} : { stopSignal }),
    hasInit: parseBoolean(service.init),
    mounts: [
      ...volumes.flatMap((volume) => parseMount(volume, project.directory) ?? []),
      ...listFileMounts(service, project.model),
    ],
    tmpfs: [
      ...(service.tmpfs ?? []),
      ...volumes.filter(({ type }) => type === 'tmpfs').map(({ target }) => target),
    ],
    aliases: listAliases(name, service, project.model),
    extraHosts: (service.extra_hosts ?? []).map((entry) => entry.replace('=', ':')).sort(),
    capabilities: (service.cap_add ?? []).filter(isConfinedCapability),
    ...parseRestart(service),
    ...(staticAddress && { staticAddress }),
    ...(service.ulimits && { limits: mapValues(service.ulimits, parseLimit) }),
    dependsOn: listDependencies(service, project),
  };
}

/** As in Compose, `deploy.restart_policy` takes precedence over `restart`. */
function parseRestart({
  restart = 'no',
  deploy: { restart_policy: deployed } = {},
}: ServiceModel): Pick<Container, 'restartsOnFailure' | 'maxRestarts' | 'isPermanent'> {
  const [policy = '', limit] =
    deployed === undefined
      ? String(restart).split(':')
      : [deployed.condition ?? 'any', deployed.max_attempts];
  if (['always', 'unless-stopped', 'any'].includes(policy))
    return { restartsOnFailure: true, isPermanent: true };
  const restartsOnFailure = policy === 'on-failure';
  return { restartsOnFailure, ...(limit !== undefined && { maxRestarts: Number(limit) }) };
}

function parseLimit(given: unknown, name: string): { soft: number; hard: number } {
  // Compose omits a limit of 0 from its output.
  const { soft = 0, hard = 0 } = isMapping(given) ? given : { soft: given, hard: given };
  const limit = { soft: Number(soft), hard: Number(hard) };
  if (Object.values(limit).every(Number.isInteger)) return limit;
  throw new Error(
    `expected an integer, or \`soft\` and \`hard\`, in \`ulimits.${name}\`, got ${JSON.stringify(given)}`,
  );
}

function parseBuild(build: BuildModel, service: ServiceModel, variables: Variables): Build {
  const { context = '.', dockerfile = 'Dockerfile', dockerfile_inline: inline, target } = build;
  return {
    context,
    dockerfile,
    args: inheritVariables(build.args ?? {}, variables),
    ...(inline === undefined ? {} : { inline }),
    ...(target === undefined || target === '' ? {} : { target }),
    reusesImage: service.image !== undefined && service.pull_policy !== 'build',
  };
}

function parseMount(volume: VolumeModel, projectDirectory: string): Mount | null {
  const { type, source = '', target, bind } = volume;
  const readOnly = parseBoolean(volume.read_only);
  if (type === 'volume') return { kind: 'volume', name: source || null, target, readOnly };
  if (type !== 'bind' || isEngineSocket(volume)) return null;
  const options = [bind?.selinux, bind?.propagation].filter((option) => option !== undefined);
  const containsProject = containsPath(source, projectDirectory);
  return { kind: 'bind', source, target, readOnly, options, containsProject };
}

/** Returns the file of a secret or config if it exists. Docker would create a directory in its place. */
export function findFile(definition: FileDefinition | null | undefined): string | undefined {
  return definition?.file !== undefined && existsSync(definition.file)
    ? definition.file
    : undefined;
}

/** Compose mounts the files of secrets and configs read-only. */
function listFileMounts(service: ServiceModel, model: ComposeModel): readonly Mount[] {
  return (['secrets', 'configs'] as const).flatMap((section) =>
    (service[section] ?? []).flatMap(({ source: name, target = name }): Mount[] => {
      const source = findFile(model[section][name]);
      if (source === undefined) return [];
      const path = posix.resolve(section === 'secrets' ? '/run/secrets' : '/', target);
      return [
        { kind: 'bind', source, target: path, readOnly: true, options: [], containsProject: false },
      ];
    }),
  );
}

function listAliases(name: string, service: ServiceModel, model: ComposeModel): readonly string[] {
  const linked = Object.values(model.services)
    .flatMap(({ links = [] }) => links.map((link) => link.split(':')))
    .flatMap(([target, alias]) => (target === name ? [alias] : []));
  const declared = Object.values(service.networks ?? {}).flatMap((each) => each?.aliases ?? []);
  const names = [name, service.container_name, service.hostname, ...declared, ...linked];
  return [...new Set(names.filter((each) => each !== undefined))].sort();
}

const conditions: Readonly<Record<string, Dependency['condition']>> = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
};

function listDependencies(service: ServiceModel, project: ProjectContext): readonly Dependency[] {
  const { links = [], volumes_from: volumesFrom = [], network_mode: network, ipc, pid } = service;
  const implied = [
    ...links,
    ...[volumesFrom].flat().filter((source) => !String(source).startsWith('container:')),
    ...[network, ipc, pid].flatMap((mode) => /^service:(.*)/.exec(String(mode))?.slice(1) ?? []),
  ].map((reference) => [String(reference).replace(/:.*/, ''), {}] as const);
  const declared: NonNullable<ServiceModel['depends_on']> = {
    ...Object.fromEntries(implied),
    ...service.depends_on,
  };
  return Object.keys(declared)
    .sort()
    .flatMap((name) => {
      const { condition: given = 'service_started', required } = declared[name] ?? {};
      const condition = conditions[given];
      if (condition === undefined) {
        const known = Object.keys(conditions).join(', ');
        throw new Error(`expected a condition of \`depends_on\` (${known}), got "${given}"`);
      }
      const isRequired = parseBoolean(required, true);
      if (project.enabled.has(name)) return [{ service: name, condition, isRequired }];
      // A service that a profile disables is never started implicitly. A warning names it.
      if (!isRequired || name in project.model.services) return [];
      throw new Error(`expected a service of the project in \`depends_on\`, got "${name}"`);
    });
}

/** Docker's own defaults, which a file counts on when it leaves a key out. */
const healthDefaults = { intervalMs: 30_000, timeoutMs: 30_000, retries: 3 };
const quickIntervalMs = 1000;

/** Without an `interval`, a service is checked more often than Docker would, and gets as many more retries. */
function parseHealthCheck(check: HealthCheckModel): HealthCheck {
  const speedUp = check.interval === undefined ? healthDefaults.intervalMs / quickIntervalMs : 1;
  return {
    test: parseBoolean(check.disable) ? ['NONE'] : (check.test ?? []),
    intervalMs: parseDurationMs(check.interval, quickIntervalMs),
    timeoutMs: parseDurationMs(check.timeout, healthDefaults.timeoutMs),
    startPeriodMs: parseDurationMs(check.start_period, 0),
    // An image may ask for more retries than Docker's default, so there are never fewer than 30.
    retries: Math.max(
      check.retries === undefined ? 30 : 0,
      Number(check.retries ?? healthDefaults.retries) * speedUp,
    ),
  };
}

const unitsMs: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};

/** Parses a Compose duration such as `1m30s`. */
function parseDurationMs(given: string | number | undefined, defaultMs: number): number {
  if (given === undefined) return defaultMs;
  const text = String(given);
  const parts = [...text.matchAll(/(\d*\.?\d+)(ns|us|µs|ms|s|m|h)/g)];
  if (text !== '0' && parts.map(([part]) => part).join('') !== text) {
    throw new Error(`expected a duration such as 1m30s in \`healthcheck\`, got "${text}"`);
  }
  return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (unitsMs[unit] ?? 0), 0);
}
