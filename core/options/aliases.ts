/**
 * The former names of public fields and values, by their current names. They are not documented,
 * but remain accepted. The former names of exports are at the end of `index.ts`.
 */
export const fieldAliases = {
  system: { cwd: 'folder', addresses: 'at' },
  setting: { description: 'decides' },
  nemesis: { targets: 'strikes' },
} as const;

/**
 * Returns a copy of `fields` with former field names replaced by current ones; `aliases` maps each
 * current name to its former name. Throws if both names of a field are set.
 */
export function resolveAliases<Fields extends object>(
  fields: Fields,
  aliases: Readonly<Record<string, string>>,
): Fields {
  const resolved = new Map<string, unknown>(Object.entries(fields));
  for (const [name, alias] of Object.entries(aliases)) {
    const value = resolved.get(alias);
    resolved.delete(alias);
    if (value === undefined) continue;
    if (resolved.get(name) !== undefined) {
      throw new Error(`expected \`${name}\` or its former name \`${alias}\`, got both; remove one`);
    }
    resolved.set(name, value);
  }
  return Object.fromEntries(resolved) as Fields;
}
