import { statSync } from 'node:fs';
import { type ProjectContext, findFile } from './containers.ts';
import { isConfinedCapability, isEngineSocket } from './host-access.ts';
import { type ServiceModel, type VolumeModel, isMapping } from './model.ts';
import { findStaticNetwork } from './static-addresses.ts';

/** The keys that dtest applies, by section. Every other key is named in a warning. */
const applied = {
  service: [
    ...['image', 'build', 'command', 'entrypoint', 'environment', 'env_file', 'user'],
    ...['working_dir', 'expose', 'ports', 'volumes', 'tmpfs', 'secrets', 'configs', 'profiles'],
    ...['healthcheck', 'depends_on', 'links', 'hostname', 'container_name', 'networks'],
    ...['extra_hosts', 'cap_add', 'stop_signal', 'scale', 'deploy', 'init', 'restart'],
    ...['platform', 'ulimits'],
  ],
  build: ['context', 'dockerfile', 'dockerfile_inline', 'args', 'target'],
  deploy: ['replicas', 'restart_policy'],
  restartPolicy: ['condition', 'max_attempts'],
  healthcheck: ['test', 'interval', 'timeout', 'start_period', 'retries', 'disable'],
  // `restart` concerns only the commands of Compose that update a service.
  dependency: ['condition', 'required', 'restart'],
  network: ['aliases'],
  mount: ['type', 'source', 'target', 'read_only', 'bind'],
  fileReference: ['source', 'target'],
  definition: ['name'],
};

const appliedIfStatic = {
  network: [...applied.network, 'ipv4_address'],
  definition: [...applied.definition, 'ipam'],
};

const hostAccess = 'dtest gives no container access to the host';

/** Why a key is left out, if there is more to say than that it is. */
const reasons: Readonly<Record<string, string>> = {
  privileged: hostAccess,
  pid: hostAccess,
  ipc: hostAccess,
  devices: hostAccess,
  'volumes: the Docker socket': hostAccess,
  network_mode: "every service has its own address in the run's network",
  networks: "all services share the run's network",
};

/**
 * Returns one warning for each key of the enabled services that dtest does not apply, for each job,
 * and for each mount that reaches the host itself.
 */
export function listWarnings(project: ProjectContext): readonly string[] {
  const services = Object.keys(project.model.services)
    .sort()
    .map((name) => ({ name, service: project.model.services[name] ?? {} }));
  const networkSets = new Set(
    services.map(({ service }) =>
      String(Object.keys(service.networks ?? { default: null }).sort()),
    ),
  );
  const uses = services.flatMap(({ name, service }) => {
    const keys = new Set(listUnappliedKeys(service, project));
    if (networkSets.size > 1 && service.network_mode === undefined) keys.add('networks');
    return [...keys].map((key) => ({ key, name }));
  });
  const unapplied = [...Map.groupBy(uses, ({ key }) => key)].map(([key, users]) => {
    const names = users.map(({ name }) => name).join(', ');
    const reason = Object.hasOwn(reasons, key) ? `: ${reasons[key] ?? ''}` : '';
    return `the Compose key \`${key}\` of ${names} is not applied${reason}`;
  });
  const exposed = services.flatMap(({ name, service }) =>
    (service.volumes ?? [])
      .filter(reachesHost)
      .map(({ source = '' }) => `${name} mounts ${source}, through which it can act on the host`),
  );
  const jobs = Object.keys(project.model.jobs ?? {}).map(
    (name) => `the Compose key \`jobs.${name}\` is not applied: dtest runs only services`,
  );
  return [...unapplied.sort(), ...jobs, ...exposed];
}

function listUnappliedKeys(service: ServiceModel, project: ProjectContext): readonly string[] {
  const { model } = project;
  const { volumes = [], depends_on: dependencies = {}, cap_add: capabilities = [] } = service;
  const networks = service.networks ?? { default: null };
  const serviceKeys = [
    ...applied.service,
    ...(service.pull_policy === 'build' ? ['pull_policy'] : []),
  ];
  return [
    ...listOtherKeys('', service, serviceKeys),
    ...listOtherKeys('build.', service.build, applied.build),
    ...listOtherKeys('deploy.', service.deploy, applied.deploy),
    ...listOtherKeys(
      'deploy.restart_policy.',
      service.deploy?.restart_policy,
      applied.restartPolicy,
    ),
    ...listOtherKeys('healthcheck.', service.healthcheck, applied.healthcheck),
    ...Object.entries(dependencies).flatMap(([name, dependency]) =>
      Object.hasOwn(model.services, name)
        ? listOtherKeys(`depends_on.${name}.`, dependency, applied.dependency)
        : [`depends_on.${name}`],
    ),
    ...Object.entries(networks).flatMap(([name, network]) => {
      const known = name === findStaticNetwork(model) ? appliedIfStatic : applied;
      return [
        ...listOtherKeys(`networks.${name}.`, network, known.network),
        ...listOtherKeys(`networks.${name}.`, model.networks[name], known.definition),
      ];
    }),
    ...volumes.flatMap((volume) => {
      const { type, source = '' } = volume;
      if (isEngineSocket(volume)) return ['volumes: the Docker socket'];
      if (!['bind', 'volume', 'tmpfs'].includes(type)) return [`volumes: type ${type}`];
      return [
        ...listOtherKeys(`volumes[${volume.target}].`, volume, applied.mount),
        ...listOtherKeys(`volumes.${source}.`, model.volumes[source], applied.definition),
      ];
    }),
    ...(['secrets', 'configs'] as const).flatMap((section) =>
      (service[section] ?? []).flatMap((reference) =>
        findFile(model[section][reference.source]) === undefined
          ? [`${section}.${reference.source}`]
          : listOtherKeys(`${section}.${reference.source}.`, reference, applied.fileReference),
      ),
    ),
    ...capabilities.filter((name) => !isConfinedCapability(name)).map((name) => `cap_add: ${name}`),
  ];
}

function listOtherKeys(prefix: string, section: unknown, known: readonly string[]): string[] {
  return Object.entries(isMapping(section) ? section : {})
    .filter(([key, value]) => !known.includes(key) && !key.startsWith('x-') && !isEmpty(value))
    .map(([key]) => `${prefix}${key}`);
}

/** Whether a value asks for nothing. Compose omits some of these from its output, and adds others. */
function isEmpty(value: unknown): boolean {
  if (typeof value === 'object' && value !== null) return Object.keys(value).length === 0;
  return (
    value === undefined || value === null || value === false || value === 'false' || value === ''
  );
}

/** Sockets and devices work through a read-only mount, also those in a mounted directory. */
function reachesHost(volume: VolumeModel): boolean {
  const { type, source = '' } = volume;
  if (type !== 'bind' || isEngineSocket(volume)) return false;
  if (/^\/(?:dev|proc|var|(?:var\/)?run(?:\/.*)?)?$/.test(source)) return true;
  try {
    const stats = statSync(source);
    return !stats.isFile() && !stats.isDirectory();
  } catch {
    return false;
  }
}
