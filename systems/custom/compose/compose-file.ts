import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Container } from '../../../core/system/container.ts';
import { runComposeConfig } from './compose-cli.ts';
import { ComposeError } from './compose-error.ts';
import { type ProjectContext, createContainer } from './containers.ts';
import { type ServiceModel, withLocation } from './model.ts';
import { listWarnings } from './unapplied.ts';

/** What one or more Compose files define. */
export interface ComposeContents {
  /** The name of the project. */
  readonly name: string;
  /** The services that Compose would start, sorted by name. */
  readonly services: readonly Service[];
  /** What dtest does differently from Compose, one sentence each. */
  readonly warnings: readonly string[];
  /** The paths of the files of `secrets`. */
  readonly secretFiles: readonly string[];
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
 * enabled whatever their profiles.
 */
export function readCompose(
  paths: readonly string[],
  requested: readonly string[] = [],
): ComposeContents {
  const [path] = paths;
  if (path === undefined) throw new Error('expected at least one Compose file, got none');
  const directory = dirname(path);
  const { model, unset } = runComposeConfig(paths, requested);
  const names = Object.keys(model.services).sort(
    new Intl.Collator('en', { numeric: true }).compare,
  );
  if (names.length === 0) {
    throw new ComposeError(`${path}: expected \`services\` with at least one service, found none`);
  }
  const project = { model, directory };
  const services = names.map((name) =>
    withLocation(`${path}: service "${name}"`, () => createService(name, project)),
  );
  const warnings = unset.map(
    (name) => `the Compose variable ${name} is not set, and is replaced by an empty string`,
  );
  return {
    name: model.name,
    services,
    warnings: [...warnings, ...warnOfOverride(paths), ...listWarnings(project)],
    secretFiles: Object.values(model.secrets).flatMap((each) => each?.file ?? []),
  };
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
  const count = scale ?? deploy?.replicas ?? 1;
  if (count >= 0 && count <= 999) return count;
  throw new Error(`expected from 0 to 999 replicas, got ${count}`);
}
