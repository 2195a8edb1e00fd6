import { existsSync, globSync, readFileSync, readdirSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';

const belowPlan = [
  'core',
  'bundled',
  'checkers',
  'diagnosis',
  'histories',
  'worlds',
  'docker',
  'systems',
  'workloads',
  'nemesis',
  'reports',
  'results',
  'runner',
];

/**
 * The directories that each directory may import, besides itself and packages. Imports point one
 * way; `docs/ARCHITECTURE.md` has the same table.
 */
const mayImport: Record<string, readonly string[]> = {
  core: [],
  bundled: ['core'],
  checkers: ['core'],
  nemesis: ['core'],
  diagnosis: ['core', 'checkers'],
  reports: ['core', 'diagnosis'],
  results: ['core'],
  histories: ['core', 'checkers', 'diagnosis', 'reports', 'results', 'workloads'],
  worlds: ['core', 'bundled'],
  systems: ['core', 'bundled', 'nemesis'],
  docker: ['core', 'worlds'],
  workloads: ['core', 'checkers'],
  runner: ['core', 'checkers', 'diagnosis', 'workloads'],
  'whole-api': ['core', 'checkers', 'reports', 'runner', 'workloads', 'worlds'],
  plan: [...belowPlan, 'whole-api'],
  commands: [...belowPlan, 'plan'],
  cli: [...belowPlan, 'plan', 'commands', 'index.ts'],
  scripts: [...belowPlan, 'plan', 'commands', 'cli', 'index.ts'],
};

const root = join(import.meta.dirname, '../..');

function sources(directory: string): string[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : sources(path);
    return path.endsWith('.ts') && !path.endsWith('.d.ts') ? [path] : [];
  });
}

function isProduct(path: string): boolean {
  return !/\.(test|bench)\.ts$|\/testing\//.test(path);
}

function importsOf(path: string): string[] {
  const text = readFileSync(path, 'utf8');
  const found = text.matchAll(/(?:from|import)\s*\(?\s*'(\.[^']+)'/g);
  return [...found].map((match) => relative(root, resolve(dirname(path), match[1] ?? '')));
}

const directories = Object.keys(mayImport).filter((name) => readdirSync(root).includes(name));

it('every source directory is in the table', () => {
  const found = readdirSync(root, { withFileTypes: true })
    .filter(
      (entry) =>
        entry.isDirectory() && !/^(\..*|node_modules|dist|docs|examples|store)$/.test(entry.name),
    )
    .map(({ name }) => name)
    .filter((name) => sources(join(root, name)).length > 0);
  expect(found.filter((name) => !(name in mayImport))).toEqual([]);
});

it('the start of a command loads no checker, system or runner, and no package but oclif', () => {
  const loaded = new Set(['cli/main.ts', 'cli/commands.ts']);
  for (const path of loaded) {
    if (!path.endsWith('.ts')) continue;
    const text = readFileSync(join(root, path), 'utf8');
    for (const [, name = ''] of text.matchAll(/^(?:import|export) (?!type )[^;]*? from '(.+)';/gm))
      loaded.add(name.startsWith('.') ? join(dirname(path), name) : name);
  }
  const isHeavy = (name: string): boolean =>
    name.endsWith('.ts')
      ? /^(?:checkers|nemesis|runner|systems|workloads)\//.test(name)
      : !name.startsWith('node:') && name !== '@oclif/core';
  expect([...loaded].filter(isHeavy)).toEqual([]);
});

describe.each(directories)('%s/', (directory) => {
  const paths = sources(join(root, directory));

  it('imports only what the table allows', () => {
    const allowed = new Set([directory, ...(mayImport[directory] ?? [])]);
    const wrong = paths.filter(isProduct).flatMap((path) =>
      importsOf(path)
        .filter((target) => !allowed.has(target.split('/')[0] ?? ''))
        .map((target) => `${relative(root, path)} imports ${target}`),
    );
    expect(wrong).toEqual([]);
  });

  it('names files in kebab-case', () => {
    const wrong = paths.filter((path) => !/\/[a-z0-9]+([-.][a-z0-9]+)*\.ts$/.test(path));
    expect(wrong.map((path) => relative(root, path))).toEqual([]);
  });
});

/**
 * The order within a directory: each entry may import only itself and earlier ones. `.` stands for
 * the files beside the subdirectories.
 */
const layers = {
  plan: ['options', 'registry', 'worlds', '.'],
  commands: [
    'shared',
    'run',
    'check',
    'remember',
    'replay',
    'shrink',
    'try',
    'campaign',
    'bench',
    'explore',
  ],
  'commands/shared': [
    '.',
    'evaluate',
    'saved-data',
    'readers',
    'explain',
    'runs',
    'experiment',
    'executor',
    'attempts',
    'bugs',
  ],
  'whole-api': ['observations', 'requests', 'perform', 'races', 'judge', '.'],
  histories: ['.', 'mapping', 'events', 'formats', 'check', 'review'],
};

describe.each(Object.entries(layers))('within %s/', (directory, order) => {
  const paths = sources(join(root, directory))
    .filter(isProduct)
    .map((path) => relative(root, path));
  const layerOf = (path: string): number => {
    const [first = '', second] = relative(directory, path).split('/');
    return order.indexOf(second === undefined ? '.' : first);
  };

  it('every file has a place in the order', () => {
    expect(paths.filter((path) => layerOf(path) < 0)).toEqual([]);
  });

  it('imports point one way', () => {
    const wrong = paths.flatMap((path) =>
      importsOf(join(root, path))
        .filter((target) => target.startsWith(`${directory}/`) && layerOf(target) > layerOf(path))
        .map((target) => `${path} imports ${target}`),
    );
    expect(wrong).toEqual([]);
  });
});

it('only the registry imports the workload api', () => {
  const importers = directories
    .filter((directory) => directory !== 'whole-api')
    .flatMap((directory) => sources(join(root, directory)).filter(isProduct))
    .filter((path) => importsOf(path).some((target) => target.startsWith('whole-api/')));
  expect(importers.map((path) => relative(root, path))).toEqual(['plan/registry/workloads.ts']);
});

it('the simulated kernel imports no guest, and no guest imports another', () => {
  const [kernel, ...guests] = ['linux', 'go', 'native'].map((name) => `worlds/simulator/${name}/`);
  const wrong = [kernel ?? '', ...guests].flatMap((directory) =>
    sources(join(root, directory))
      .filter(isProduct)
      .flatMap((path) =>
        importsOf(path)
          .filter((target) => guests.some((each) => each !== directory && target.startsWith(each)))
          .map((target) => `${relative(root, path)} imports ${target}`),
      ),
  );
  expect(wrong).toEqual([]);
});

/** Circles of files that import each other, types included: `a.ts → b.ts → a.ts`. */
function findCycles(imports: ReadonlyMap<string, readonly string[]>): string[] {
  const [cycles, done]: [string[], Set<string>] = [[], new Set()];
  const follow = (path: string, trail: readonly string[]): void => {
    const start = trail.indexOf(path);
    if (start >= 0) cycles.push([...trail.slice(start), path].join(' → '));
    if (start >= 0 || done.has(path)) return;
    for (const next of imports.get(path) ?? []) follow(next, [...trail, path]);
    done.add(path);
  };
  for (const path of imports.keys()) follow(path, []);
  return cycles;
}

describe('import cycles', () => {
  it('are found, wherever the search starts', () => {
    const imports = { start: ['a'], a: ['b'], b: ['c', 'end'], c: ['a'], end: [] };
    expect(findCycles(new Map(Object.entries(imports)))).toEqual(['a → b → c → a']);
  });

  it('do not exist in this project', () => {
    const paths = directories.flatMap((directory) => sources(join(root, directory)));
    const imports = new Map(paths.map((path) => [relative(root, path), importsOf(path)]));
    const advice =
      'expected no circle of imports; move what the files share into a file below them';
    expect(findCycles(imports), advice).toEqual([]);
  });
});

/** Reads a Markdown page without its code blocks. */
function readProse(page: string): string {
  return readFileSync(join(root, page), 'utf8').replaceAll(/```[^]*?```/g, '');
}

/** Lists the anchors that GitHub gives to the headings of a page. */
function listAnchors(page: string): string[] {
  const headings =
    readProse(page)
      .toLowerCase()
      .match(/(?<=^#+ ).*/gm) ?? [];
  return headings.map((heading) => heading.replaceAll(/[^\w -]/g, '').replaceAll(' ', '-'));
}

describe('the documentation', () => {
  const pages = globSync(
    ['*.md', 'docs/**/*.md', 'examples/*/README.md', `{${directories.join()}}/**/README.md`],
    { cwd: root, exclude: ['**/node_modules'] },
  );

  it.each(pages)('%s has no broken links', (page) => {
    const links = readProse(page).match(/(?<=\]\()(?!https?:)[^)\s]+/g) ?? [];
    const broken = [...new Set(links)].filter((link) => {
      const [path = '', anchor] = link.split('#');
      const target = path === '' ? page : join(dirname(page), path);
      if (!existsSync(join(root, target))) return true;
      return anchor !== undefined && !listAnchors(target).includes(anchor);
    });
    expect(broken).toEqual([]);
  });

  it.each(pages)('%s names files of the code that exist', (page) => {
    const named = readProse(page).match(/(?<=`)[a-z]+\/[\w./-]+\.[jt]s(?=`)/g) ?? [];
    const exists = (file: string): boolean =>
      existsSync(join(root, file)) ||
      globSync(join(dirname(page), '{.,*}', file), { cwd: root }).length > 0;
    expect(named.filter((file) => !file.includes('NAME') && !exists(file))).toEqual([]);
  });
});

describe('npx', () => {
  // `dtest` on the npm registry is an unrelated package, which a bare npx downloads and runs.
  const callsBareNpx = (line: string): boolean =>
    /\bnpx +(?:(?!--no)-\S+ +)*dtest\b/.test(line.replaceAll('`npx dtest`', ''));

  it('is called with --no-install in examples and docs, where dtest may not be installed', () => {
    const paths = ['examples', 'docs'].flatMap((directory) =>
      readdirSync(join(root, directory), { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile() && !entry.parentPath.includes('node_modules'))
        .map((entry) => join(entry.parentPath, entry.name)),
    );
    const bare = paths.filter((path) => readFileSync(path, 'utf8').split('\n').some(callsBareNpx));
    expect(bare.map((path) => relative(root, path))).toEqual([]);
  });

  it('is called in the README only after the command that installs dtest', () => {
    const lines = readFileSync(join(root, 'README.md'), 'utf8').split('\n');
    const installed = lines.findIndex((line) => /^\$ npm (?:ci|install)\b/.test(line));
    expect(lines.slice(0, installed).filter(callsBareNpx)).toEqual([]);
  });
});

interface Lockfile {
  readonly packages: Record<string, { readonly optionalDependencies?: Record<string, string> }>;
}

describe('package-lock.json', () => {
  it('locks the optional packages of every platform, without which npm ci refuses', () => {
    // Binary packages of other platforms go missing when npm cannot find one exact version.
    const text = readFileSync(join(root, 'package-lock.json'), 'utf8');
    const { packages } = JSON.parse(text) as Lockfile;
    const locked = new Set(Object.keys(packages).map((path) => path.split('node_modules/').at(-1)));
    const missing = Object.entries(packages).flatMap(([path, { optionalDependencies = {} }]) =>
      Object.keys(optionalDependencies)
        .filter((name) => !locked.has(name))
        .map((name) => `${path} wants ${name}`),
    );
    expect(missing).toEqual([]);
  });
});
