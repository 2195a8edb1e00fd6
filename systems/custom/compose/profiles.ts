import type { ComposeModel } from './model.ts';

/**
 * Returns the services that Compose would start. One with `profiles` is enabled only if one of them is active, if it is requested, or if it is a dependency
 * that shares a profile with a requested service (Compose Specification, "Profiles").
 */
export function selectEnabled(
  services: ComposeModel['services'],
  requested: readonly string[],
  composeProfiles: string,
): ReadonlySet<string> {
  const listProfiles = (name: string): readonly string[] => services[name]?.profiles ?? [];
  const active = composeProfiles.split(',').map((profile) => profile.trim());
  const isActive = (name: string): boolean =>
    listProfiles(name).length === 0 ||
    active.includes('*') ||
    listProfiles(name).some((profile) => active.includes(profile));
  const implied = new Set(requested.flatMap(listProfiles));
  const enabled = new Set([...requested, ...Object.keys(services).filter(isActive)]);
  // The loop also visits the services that it adds.
  for (const name of enabled) {
    for (const dependency of Object.keys(services[name]?.depends_on ?? {})) {
      if (listProfiles(dependency).some((profile) => implied.has(profile))) enabled.add(dependency);
    }
  }
  return enabled;
}
