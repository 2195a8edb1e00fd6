import { existsSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import type {
  Build,
  Container,
  Dependency,
  HealthCheck,
  Mount,
} from '../../../core/system/container.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { isConfinedCapability, isEngineSocket } from './host-access.ts';
import {
  type BuildModel,
  type ComposeModel,
  type FileDefinition,
  type HealthCheckModel,
  type ServiceModel,
  type VolumeModel,
  isMapping,
  mapValues,
} from './model.ts';
import { findStaticAddress } from './static-addresses.ts';

/** The project that a service belongs to. */
export interface ProjectContext {
  readonly model: ComposeModel;
  /** The directory of the first Compose file. */
  readonly directory: string;
}

/** Converts a service to the settings of its containers. `unapplied.ts` names what this leaves out. */
export function createContainer(
  name: string,
  service: ServiceModel,
  project: ProjectContext,
): Container {
  const { image, build, command, entrypoint, user, working_dir: directory, hostname } = service;
  const { volumes = [], healthcheck, stop_signal: stopSignal, platform = '' } = service;
  const healthCheck = healthcheck && parseHealthCheck(healthcheck);
  const staticAddress = findStaticAddress(service, project.model);
  return {
    image: image ?? `${project.model.name}-${name}`.toLowerCase(),
    ...(build === undefined ? {} : { build: parseBuild(build, project.directory) }),
    ...(platform === '' ? {} : { platform }),
    environment: omitUnset(service.environment),
    ...(entrypoint == null ? {} : { entrypoint }),
    ...(command == null ? {} : { command }),
    ...(user === undefined ? {} : { user }),
    ...(directory === undefined ? {} : { cwd: directory }),
    ...(hostname === undefined ? {} : { hostname }),
    ...(healthCheck === undefined ? {} : { healthCheck }),
    ...(stopSignal === undefined ? {} : { stopSignal }),
    hasInit: service.init === true,
    mounts: [
      ...volumes.flatMap((volume) => parseMount(volume, project.directory) ?? []),
      ...listFileMounts(service, project.model),
    ],
    tmpfs: [
      ...(service.tmpfs ?? []),
      ...volumes.filter(({ type }) => type === 'tmpfs').map(({ target }) => target),
    ],
    aliases: listAliases(name, service, project.model),
    extraHosts: listExtraHosts(service),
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
}: ServiceModel): Pick<Container, 'restart'> {
  const [name = '', limit = 0] =
    deployed === undefined
      ? restart.split(':')
      : [deployed.condition ?? 'any', deployed.max_attempts];
  const policy = name === 'any' ? 'always' : name;
  if (policy === 'always' || policy === 'unless-stopped') return { restart: { policy } };
  return policy === 'on-failure' ? { restart: { policy, maxRetries: Number(limit) } } : {};
}

function omitUnset(
  variables: Readonly<Record<string, string | null>> = {},
): Record<string, string> {
  return Object.fromEntries(
    Object.entries(variables).flatMap(([name, value]) => (value === null ? [] : [[name, value]])),
  );
}

function listExtraHosts({ extra_hosts: hosts = [] }: ServiceModel): readonly string[] {
  const entries = isMapping(hosts) ? Object.entries(hosts).map((each) => each.join('=')) : hosts;
  return entries.map((entry) => entry.replace('=', ':')).sort();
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

function parseBuild(build: BuildModel, directory: string): Build {
  const { context = '.', dockerfile = 'Dockerfile', dockerfile_inline: inline, target } = build;
  return {
    // Some releases of Compose leave a path relative.
    context: /^(?:\w+:\/\/|git@|github\.com\/)/.test(context)
      ? context
      : resolve(directory, context),
    dockerfile,
    args: omitUnset(build.args),
    ...(inline === undefined ? {} : { inline }),
    ...(target === undefined || target === '' ? {} : { target }),
  };
}

function parseMount(volume: VolumeModel, projectDirectory: string): Mount | null {
  const { type, source = '', bind, read_only: readOnly = false } = volume;
  const target = posix.resolve('/', volume.target);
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

const conditions = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
} as const;

/** Compose adds the dependencies that `links` and the like imply, and keeps optional ones that a profile disables. */
function listDependencies(
  { depends_on: declared = {} }: ServiceModel,
  { model }: ProjectContext,
): readonly Dependency[] {
  return Object.entries(declared)
    .filter(([name]) => Object.hasOwn(model.services, name))
    .map(([name, { condition = 'service_started', required = true }]) => ({
      service: name,
      condition: conditions[condition],
      isRequired: required,
    }));
}

function parseHealthCheck(check: HealthCheckModel): HealthCheck {
  return {
    test: check.disable === true ? ['NONE'] : (check.test ?? []),
    intervalMs: parseDurationMs(check.interval),
    timeoutMs: parseDurationMs(check.timeout),
    startPeriodMs: parseDurationMs(check.start_period),
    retries: check.retries ?? 0,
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
function parseDurationMs(text = ''): number {
  const parts = [...text.matchAll(/(\d*\.?\d+)(ns|us|µs|ms|s|m|h)/g)];
  return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (unitsMs[unit] ?? 0), 0);
}
