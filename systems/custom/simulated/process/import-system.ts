// Evaluates a system file inside the simulated process.
import { registerHooks } from 'node:module';
import * as library from './library.ts';

/** A system file as dtest has loaded it. */
export interface SystemSource {
  readonly url: string;
  /** The JavaScript of the user's own ES modules, by URL. Packages are read from the disk. */
  readonly modules: Readonly<Record<string, string>>;
  /** The URLs of `index.ts` and `library.ts`. */
  readonly indexUrl: string;
  readonly libraryUrl: string;
}

const wholeLibraryUrl = 'dtest:library';
const ownNames = Object.keys(library);

/** Resolves with the default export. */
export async function importSystem({
  url,
  modules,
  indexUrl,
  libraryUrl,
}: SystemSource): Promise<unknown> {
  const sources: SystemSource['modules'] = {
    ...modules,
    [wholeLibraryUrl]: `export * from ${JSON.stringify(indexUrl)};
      export { ${ownNames.join()} } from ${JSON.stringify(libraryUrl)};`,
  };
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      if (specifier !== 'dtest') return next(specifier, context);
      const importer = modules[context.parentURL ?? ''];
      const isEnough = importer !== undefined && importsOnlyOwnNames(importer);
      return { url: isEnough ? libraryUrl : wholeLibraryUrl, shortCircuit: true };
    },
    load(each, context, next) {
      const source = sources[each];
      if (source === undefined) return next(each, context);
      return { format: 'module', source, shortCircuit: true };
    },
  });
  try {
    return ((await import(url)) as { readonly default: unknown }).default;
  } finally {
    hooks.deregister();
  }
}

/** Any mention of 'dtest' other than a plain list of these names counts as a need for more. */
function importsOnlyOwnNames(source: string): boolean {
  const mentions = source.matchAll(/(?:import\s*\{([^{}]*)\}\s*from\s*)?(['"`])dtest\2/g);
  return [...mentions].every(([, list]) =>
    list?.split(',').every((entry) => {
      const [name = ''] = entry.trim().split(/\s/);
      return name === '' || ownNames.includes(name);
    }),
  );
}
