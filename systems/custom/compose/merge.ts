import { type Mapping, isMapping } from './model.ts';

/** The lists that an override replaces. It appends to all others. */
const replacedLists = new Set(['command', 'entrypoint', 'test']);

/** What makes two entries of a list the same, so that the later one replaces the earlier. */
const identities: Readonly<Record<string, (entry: Mapping) => unknown>> = {
  volumes: ({ target }) => target,
  secrets: ({ source, target }) => target ?? source,
  configs: ({ source, target }) => target ?? source,
  env_file: ({ path }) => path,
  ports: ({ host_ip: address = '', published = '', target, protocol = 'tcp' }) =>
    [address, published, target, protocol].map(String),
};

/** Merges normalized mappings by the rules of the Compose Specification, "Merge and override". */
export function mergeMappings(base: Mapping, override: Mapping): Mapping {
  const merged = new Map(Object.entries(base));
  for (const [key, value] of Object.entries(override)) {
    if (value !== undefined) merged.set(key, mergeValues(merged.get(key), value, key));
  }
  return Object.fromEntries(merged);
}

function mergeValues(base: unknown, override: unknown, key: string): unknown {
  if (isMapping(base) && override === null) return base;
  if (isMapping(override)) return mergeMappings(isMapping(base) ? base : {}, override);
  if (!Array.isArray(override) || replacedLists.has(key)) return override;
  const entries: readonly unknown[] = [Array.isArray(base) ? base : [], override].flat();
  const identify = (entry: unknown): string =>
    JSON.stringify(isMapping(entry) ? (identities[key]?.(entry) ?? entry) : entry);
  return [...new Map(entries.map((entry) => [identify(entry), entry])).values()];
}

/** Returns a copy of a mapping without the values at these key paths. */
export function omitPaths(mapping: Mapping, paths: readonly (readonly string[])[]): Mapping {
  return Object.fromEntries(
    Object.entries(mapping).flatMap(([key, value]) => {
      const below = paths.filter(([first]) => first === key).map((path) => path.slice(1));
      if (below.some((path) => path.length === 0)) return [];
      return [[key, isMapping(value) ? omitPaths(value, below) : value]];
    }),
  );
}
