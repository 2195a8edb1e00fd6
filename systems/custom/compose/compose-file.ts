import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Container } from '../../../core/system/container.ts';
import { runComposeConfig } from './compose-cli.ts';
import { ComposeError } from './compose-error.ts';
import { type ProjectContext, createContainer } from './containers.ts';
import type { Variables } from './interpolate.ts';
import { type ComposeModel, type ServiceModel, withLocation } from './model.ts';
import { selectEnabled } from './profiles.ts';
import { readProjectVariables, resolveModel } from './resolve.ts';
import { listWarnings } from './unapplied.ts';

/** What one or more Compose files define. */
export interface ComposeContents {
  /** The name of the project. */
  readonly name: string;
  /** The services that Compose would start, sorted by name. */
  readonly services: readonly Service[];
  /** What dtest does differently from Compose, one sentence each. */
  readonly warnings: readonly string[];
}

/** A service of a Compose file. */
export interface Service {
  readonly name: string;
  readonly replicas: number;
  readonly container: Container;
  /** The first of `ports`, or undefined if the file declares none. */
  readonly port: number | undefined;
  /** The TCP ports of the container: those of `expose`, then those of `ports`. */
  readonly ports: readonly number[];
  /** The ports of the host that Compose would forward to the container. */
  readonly publishedPorts: readonly { readonly published: number; readonly target: number }[];
}

const defaultNames = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

/** Returns the names of the files that `docker compose up` would read in a directory. */
export function findComposeFiles(directory: string): readonly string[] {
  const findFirst = (names: readonly string[]): string | undefined =>
    names.find((name) => existsSync(join(directory, name)));
  const base = findFirst(defaultNames);
  if (base === undefined) return [];
  const override = findFirst(defaultNames.map((name) => name.replace('.', '.override.')));
  return override === undefined ? [base] : [base, override];
}

/**
 * Reads Compose files, of which later ones override earlier ones. The `requested` services are
 * enabled whatever their profiles. It uses `docker compose config` if that is installed, unless
 * `reader` is `own`.
 */
export function readCompose(
  paths: readonly string[],
  requested: readonly string[] = [],
  reader: 'auto' | 'own' = 'auto',
): ComposeContents {
  const [path] = paths;
  if (path === undefined) throw new Error('expected at least one Compose file, got none');
  const directory = dirname(path);
  const variables = readProjectVariables(directory, process.env);
  const { model, warnings } = loadModel(paths, variables, reader);
  const names = Object.keys(model.services).sort(
    new Intl.Collator('en', { numeric: true }).compare,
  );
  if (names.length === 0) {
    throw new ComposeError(`${path}: expected \`services\` with at least one service, found none`);
  }
  const unknown = requested.find((name) => !names.includes(name));
  if (unknown !== undefined) {
    throw new Error(
      `expected services of ${path} in \`nodes\` (${names.join(', ')}), got "${unknown}"`,
    );
  }
  const enabled = selectEnabled(model.services, requested, variables.COMPOSE_PROFILES ?? '');
  const project = { model, directory, variables, enabled };
  const services = names
    .filter((name) => enabled.has(name))
    .map((name) => withLocation(`${path}: service "${name}"`, () => createService(name, project)));
  return {
    name: model.name,
    services,
    warnings: [...warnings, ...warnOfOverride(paths), ...listWarnings(project)],
  };
}

function loadModel(
  paths: readonly string[],
  variables: Variables,
  reader: 'auto' | 'own',
): { readonly model: ComposeModel; readonly warnings: readonly string[] } {
  const config = reader === 'auto' ? runComposeConfig(paths) : undefined;
  const unset = new Set(config?.kind === 'resolved' ? config.unset : []);
  // If Compose rejects the files, dtest's reader either names the line, or finds that the problem
  // is in a part that it does not use.
  const model =
    config?.kind === 'resolved'
      ? config.model
      : resolveModel(paths, variables, (name) => unset.add(name));
  const warnings = [...unset]
    .sort()
    .map((name) => `the Compose variable ${name} is not set, and is replaced by an empty string`);
  if (config?.kind === 'rejected') {
    warnings.push(
      `dtest read the files itself, since docker compose config failed: ${config.message}`,
    );
  }
  return { model, warnings };
}

/** `docker compose up` reads an override file by itself, but not if files are named, as here. */
function warnOfOverride([path = '', ...others]: readonly string[]): readonly string[] {
  const [base, override] = findComposeFiles(dirname(path));
  if (others.length > 0 || override === undefined || base !== basename(path)) return [];
  return [`${override} is not applied; to apply it, list both files in \`compose.file\``];
}

function createService(name: string, project: ProjectContext): Service {
  const service = project.model.services[name] ?? {};
  const mapped = (service.ports ?? []).filter(({ protocol = 'tcp' }) => protocol === 'tcp');
  const exposed = (service.expose ?? []).filter((port) => /^[\d-]+(?:\/tcp)?$/.test(port));
  const ports = [...exposed, ...mapped.map(({ target }) => target)].map(parsePort);
  const replicas = countReplicas(service);
  const container = createContainer(name, service, project);
  if (replicas > 1 && container.staticAddress !== undefined)
    throw new Error(`expected one replica with an \`ipv4_address\`, got ${replicas}`);
  return {
    name,
    replicas,
    container,
    port: ports[0],
    ports: [...new Set(ports)],
    publishedPorts: mapped
      .map(({ published = 0, target }) => ({
        published: parsePort(published),
        target: parsePort(target),
      }))
      .filter(({ published }) => published > 0),
  };
}

/** Returns a port, or the first of a range. */
function parsePort(port: string | number): number {
  return Number.parseInt(String(port), 10);
}

function countReplicas({ scale, deploy }: ServiceModel): number {
  const given = String(scale ?? deploy?.replicas ?? 1);
  if (/^\d{1,3}$/.test(given)) return Number(given);
  throw new Error(`expected from 0 to 999 replicas, got "${given}"`);
}
