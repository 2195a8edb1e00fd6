/* Finds how a runner installs the Node.js packages of a project, and whether dtest is among them. */
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { listAncestors } from '../../../core/host/project-root.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { readManifest } from '../sources/project.ts';

export interface Packages {
  /** They run in the project's directory. Empty if it has no packages. */
  readonly commands: readonly string[];
  /** Absent if the project does not depend on dtest. */
  readonly dtest?: Dependency;
}

export interface Dependency {
  /** The command that the installation creates. */
  readonly bin: string;
  /** The tarball or directory, if it is installed from one. */
  readonly source?: string;
}

/** `file:../dtest.tgz`, or `./dtest.tgz` */
const localSource = /^(?:file:|link:|(?=[./]))(.+)/;

/** In a workspace, the lock file and the commands are those of its root. */
export function findPackages(directory: string, root: string): Packages {
  const ancestors = listAncestors(directory).filter((each) => containsPath(root, each));
  const owner = ancestors.find((each) => findSpecifier(each) !== undefined);
  const manifest = readManifest(directory);
  const own = owner ?? (manifest === undefined ? undefined : directory);
  if (own === undefined) return { commands: [] };
  const top = ancestors.find((each) => containsPath(each, own) && isInstallRoot(each)) ?? own;
  const commands = [
    ...listInstallCommands(top).map((command) =>
      top === directory ? command : `(cd ${shellQuote(relative(directory, top))} && ${command})`,
    ),
    ...(manifest?.scripts?.build === undefined ? [] : ['npm run build']),
  ];
  if (owner === undefined) return { commands };
  const getBin = (base: string): string => join(base, 'node_modules/.bin/dtest');
  const bin = getBin(existsSync(getBin(owner)) ? owner : top);
  const path = localSource.exec(findSpecifier(owner) ?? '')?.[1];
  return { commands, dtest: { bin, ...(path !== undefined && { source: resolve(owner, path) }) } };
}

function findSpecifier(directory: string): string | undefined {
  const manifest = readManifest(directory);
  return manifest?.devDependencies?.dtest ?? manifest?.dependencies?.dtest;
}

/** A package with its own lock file is installed by itself, even inside a workspace. */
function isInstallRoot(directory: string): boolean {
  return (
    readManifest(directory)?.workspaces !== undefined ||
    ['pnpm-workspace.yaml', ...Object.keys(installers)].some((name) =>
      existsSync(join(directory, name)),
    )
  );
}

/** Node.js 25 and later come without Corepack. The runner's image has a `yarn` in the way. */
const installCorepack = 'npm install --global --force corepack';

const installers: Readonly<Record<string, readonly string[]>> = {
  'pnpm-lock.yaml': [installCorepack, 'corepack enable', 'pnpm install'],
  'yarn.lock': [installCorepack, 'corepack enable', 'yarn install'],
  'package-lock.json': ['npm ci'],
};

function listInstallCommands(directory: string): readonly string[] {
  const found = Object.entries(installers).find(([name]) => existsSync(join(directory, name)));
  return found?.[1] ?? ['npm install'];
}
