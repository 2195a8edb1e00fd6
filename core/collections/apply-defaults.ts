/** The fields as their author states them, who may leave out any, or pass it as undefined. */
export type Declared<Fields> = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };

/** Returns the declared fields, with the defaults of the others. Unlike a spread, it lets no undefined replace a default. */
export function applyDefaults<Fields extends object>(
  defaults: Fields,
  declared: Declared<Fields>,
): Fields {
  const stated = Object.entries(declared).filter(([, value]) => value !== undefined);
  return { ...defaults, ...Object.fromEntries(stated) };
}
