import { posix, resolve } from 'node:path';
import { getHomeDirectory } from '../../../core/host/platform.ts';
import {
  type Mapping,
  type PortModel,
  type ServiceModel,
  type VolumeModel,
  isMapping,
  mapValues,
  withLocation,
} from './model.ts';
import { splitShellWords } from './shell-words.ts';

type Normalizer = (value: unknown, directory: string) => unknown;

const normalizers: Readonly<Record<string, Normalizer>> = {
  build: normalizeBuild,
  command: normalizeCommand,
  entrypoint: normalizeCommand,
  environment: normalizeVariables,
  env_file: (value, directory) =>
    [value].flat().map((entry) => {
      const long = isMapping(entry) ? entry : { path: entry };
      return { ...long, path: resolvePath(directory, toText(long.path)) };
    }),
  depends_on: (value) =>
    mapValues(toNamedMapping(value), (dependency) => ({
      condition: 'service_started',
      ...toMapping(dependency ?? {}),
    })),
  networks: toNamedMapping,
  ports: (value) =>
    toList(value).flatMap<unknown>((port) => (isMapping(port) ? port : parsePorts(toText(port)))),
  volumes: (value, directory) => toList(value).map((entry) => normalizeVolume(entry, directory)),
  secrets: normalizeFileReferences,
  configs: normalizeFileReferences,
  healthcheck: (value) => {
    const check = toMapping(value);
    if (check.test === undefined) return check;
    const { test } = check;
    return { ...check, test: Array.isArray(test) ? toTexts(test) : ['CMD-SHELL', toText(test)] };
  },
  extra_hosts: (value) =>
    isMapping(value)
      ? Object.entries(value).flatMap(([host, addresses]) =>
          toTexts([addresses].flat()).map((address) => `${host}=${address}`),
        )
      : toTexts(value).map((entry) => (entry.includes('=') ? entry : entry.replace(':', '='))),
  tmpfs: (value) => toTexts([value].flat()),
  deploy: toMapping,
  image: toText,
  hostname: toText,
  container_name: toText,
  working_dir: toText,
  expose: toTexts,
  profiles: toTexts,
  links: toTexts,
  cap_add: toTexts,
};

/** Converts a service to the long syntax, and resolves its paths against `directory`. */
export function normalizeService(
  service: unknown,
  directory: string,
  locate: (keys: readonly string[]) => string,
): ServiceModel {
  const keys = withLocation(locate([]), () => toMapping(service ?? {}));
  return mapValues(keys, (value, key) => {
    const normalize = Object.hasOwn(normalizers, key) ? normalizers[key] : undefined;
    if (normalize === undefined) return value;
    if (value === null) return normalize === normalizeCommand ? null : undefined;
    return withLocation(`${locate([key])}: ${key}`, () => normalize(value, directory));
  });
}

/** Resolves a path of a Compose file, which may start with `~`. */
export function resolvePath(directory: string, path: string): string {
  return resolve(directory, path.replace(/^~(?=\/|$)/, getHomeDirectory()));
}

/** Returns a value that must be a mapping, or throws. */
export function toMapping(value: unknown): Mapping {
  if (isMapping(value)) return value;
  throw new Error(`expected a mapping, got ${JSON.stringify(value)}`);
}

/** Returns a value that must be a scalar as a string, or throws. */
export function toText(value: unknown): string {
  if (typeof value === 'string') return value;
  if (typeof value === 'number' || typeof value === 'boolean') return String(value);
  throw new Error(`expected a string, got ${JSON.stringify(value)}`);
}

function toList(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  throw new Error(`expected a list, got ${JSON.stringify(value)}`);
}

function toTexts(value: unknown): readonly string[] {
  return toList(value).map(toText);
}

function toNamedMapping(value: unknown): Mapping {
  return isMapping(value) ? value : Object.fromEntries(toTexts(value).map((name) => [name, null]));
}

function normalizeCommand(value: unknown): readonly string[] {
  return typeof value === 'string' ? splitShellWords(value) : toTexts(value);
}

function normalizeVariables(value: unknown): Readonly<Record<string, string | null>> {
  if (isMapping(value)) return mapValues(value, (each) => (each === null ? null : toText(each)));
  return Object.fromEntries(
    toTexts(value).map((entry) => {
      const [name = '', ...rest] = entry.split('=');
      return [name, rest.length === 0 ? null : rest.join('=')];
    }),
  );
}

function normalizeBuild(value: unknown, directory: string): Mapping {
  const { context, args, ...rest } = isMapping(value) ? value : ({ context: value } as Mapping);
  const resolveContext = (path: string): string =>
    /^(?:\w+:\/\/|git@|github\.com\/)/.test(path) ? path : resolvePath(directory, path);
  return {
    ...rest,
    ...(context === undefined ? {} : { context: resolveContext(toText(context)) }),
    ...(args == null ? {} : { args: normalizeVariables(args) }),
  };
}

function normalizeFileReferences(value: unknown): readonly Mapping[] {
  return toList(value).map((entry) => (isMapping(entry) ? entry : { source: toText(entry) }));
}

/** Parses `[[HOST_IP:]PUBLISHED:]TARGET[/PROTOCOL]`, in which both ports may be ranges. */
function parsePorts(text: string): readonly PortModel[] {
  const match = /^(?:(?:(.*):)?(\d+(?:-\d+)?)?:)?(\d+)(?:-(\d+))?(?:\/(\w+))?$/.exec(text);
  const [, address, published, first, last = first, protocol = 'tcp'] = match ?? [];
  const count = Number(last) - Number(first) + 1;
  if (!(count >= 1 && Number(last) <= 65_535)) {
    throw new Error(`expected a port such as 8080 or 80:8080, got "${text}"`);
  }
  return Array.from({ length: count }, (_, offset) => ({
    target: Number(first) + offset,
    protocol: protocol.toLowerCase(),
    ...(address === undefined ? {} : { host_ip: address }),
    ...(published === undefined
      ? {}
      : { published: count === 1 ? published : Number.parseInt(published, 10) + offset }),
  }));
}

function normalizeVolume(entry: unknown, directory: string): VolumeModel {
  const long = (isMapping(entry) ? entry : parseVolume(toText(entry))) as Partial<VolumeModel>;
  const { type = 'volume', source = '', target = '' } = long;
  if (target === '' || (type === 'bind' && source === '')) {
    throw new Error(`expected a mount such as ./data:/data, got ${JSON.stringify(entry)}`);
  }
  return {
    ...long,
    type,
    target: posix.resolve('/', target),
    ...(type === 'bind' ? { source: resolvePath(directory, source) } : {}),
  };
}

/** Parses `TARGET`, `SOURCE:TARGET` or `SOURCE:TARGET:OPTIONS`. */
function parseVolume(text: string): VolumeModel {
  const [source = '', target, flags = ''] = text.split(':');
  if (target === undefined) return { type: 'volume', target: source };
  const options = flags.split(',');
  const selinux = options.find((option) => option === 'z' || option === 'Z');
  const propagation = options.find((option) => /^r?(?:private|shared|slave)$/.test(option));
  return {
    type: source === '' || /^[./~]/.test(source) ? 'bind' : 'volume',
    source,
    target,
    read_only: options.includes('ro'),
    bind: {
      ...(selinux === undefined ? {} : { selinux }),
      ...(propagation === undefined ? {} : { propagation }),
    },
    ...(options.includes('nocopy') ? { volume: { nocopy: true } } : {}),
  };
}
