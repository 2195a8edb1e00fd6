/* Writes the GitHub workflow of a project that has a system file. */
import { existsSync } from 'node:fs';
import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { execa } from 'execa';
import { findSystem } from '../../../api/registry/find-system.ts';
import { whyWorldUnsupported } from '../../../api/worlds/compatibility.ts';
import { UsageError } from '../../../core/failure.ts';
import { installation } from '../../shared/container/directories.ts';
import { systemFileNames } from '../../shared/system-file.ts';
import { type Project, readProject } from '../sources/project.ts';
import { findBuildCommands, findPackageCommands } from './build-steps.ts';
import { formatWorkflow } from './format-workflow.ts';

export interface WorkflowOptions {
  readonly directory: string;
  /** Whether to overwrite an existing workflow. */
  readonly force: boolean;
  readonly onProgress?: (doing: string) => void;
}

export interface WorkflowResult {
  /** The files written or extended, relative to the directory. */
  readonly written: readonly string[];
  /** The command of dtest that the workflow runs. */
  readonly command: 'campaign' | 'run';
  /** The commands that build the project, which dtest has not run. */
  readonly build: readonly string[];
}

/** Writes the workflow, keeps `store/` out of Git, and copies dtest unless the project depends on it. */
export async function writeWorkflow(options: WorkflowOptions): Promise<WorkflowResult> {
  const { directory, force } = options;
  const file = systemFileNames.find((name) => existsSync(join(directory, name)));
  if (file === undefined)
    throw new UsageError(
      'expected dtest.system.ts in this directory, found none; run dtest init and dtest try first',
    );
  const root = findRepository(directory) ?? directory;
  const path = join(root, '.github/workflows/dtest.yml');
  if (!force && existsSync(path))
    throw new UsageError(
      `expected no ${relative(directory, path)}, found one; overwrite it with --ci --force`,
    );
  const system = await findSystem(join(directory, file));
  if (system.kubernetes !== undefined || system.existing !== undefined)
    throw new UsageError(
      `expected a system whose nodes a CI runner can start, but ${file} needs a cluster of yours; add \`dtest run\` to a job that reaches it`,
    );
  const project = readProject(directory);
  const isSimulated = whyWorldUnsupported(system, 'sim') === null;
  // dtest builds the images of a Compose project, and the package in `go`.
  const needsBuild =
    whyWorldUnsupported(system, 'local') === null && system.launch.go === undefined;
  const hasDtest = dependsOnDtest(project);
  const build = [
    ...(needsBuild || hasDtest ? findPackageCommands(project) : []),
    ...(needsBuild ? findBuildCommands(project) : []),
  ];
  await mkdir(dirname(path), { recursive: true });
  const tarball = hasDtest ? undefined : await packDtest(join(root, '.github'), options);
  const store = await chooseStore(directory);
  const workflow = formatWorkflow({
    system: file,
    store,
    directory: relative(root, directory),
    isSimulated,
    usesGo: system.launch.go !== undefined || project.paths.includes('go.mod'),
    usesPython: build.some((command) => command.startsWith('pip ')),
    build,
    tarball: tarball && relative(directory, tarball),
  });
  await writeFile(path, workflow);
  const written = [
    path,
    ...(tarball === undefined ? [] : [tarball]),
    ...(await ignoreStore(directory, store)),
  ];
  return {
    written: written.map((each) => relative(directory, each)),
    command: isSimulated ? 'campaign' : 'run',
    build,
  };
}

/** GitHub reads workflows only at the root of a repository. */
function findRepository(directory: string): string | undefined {
  if (existsSync(join(directory, '.git'))) return directory;
  return dirname(directory) === directory ? undefined : findRepository(dirname(directory));
}

/** A path outside the project does not exist on a runner. */
function dependsOnDtest({ manifest }: Project): boolean {
  const source = manifest?.devDependencies?.dtest ?? manifest?.dependencies?.dtest;
  return source !== undefined && !['file:..', 'file:/'].some((start) => source.startsWith(start));
}

/** The registry has another package of this name, so a runner needs its own copy. */
async function packDtest(destination: string, { onProgress }: WorkflowOptions): Promise<string> {
  onProgress?.('packing dtest for the workflow');
  const flags = ['--silent', '--pack-destination', destination];
  const { stdout } = await execa('npm', ['pack', ...flags], { cwd: installation, lines: true });
  return join(destination, stdout.at(-1) ?? '');
}

/** The project may have source in `store/`, which Git must not ignore. */
async function chooseStore(directory: string): Promise<string> {
  const { stdout, failed } = await execa('git', ['ls-files', 'store'], {
    cwd: directory,
    reject: false,
  });
  return failed || stdout === '' ? 'store' : 'dtest-store';
}

/** Resolves with the file that it has changed, if any. */
async function ignoreStore(directory: string, store: string): Promise<readonly string[]> {
  const path = join(directory, '.gitignore');
  const text = existsSync(path) ? await readFile(path, 'utf8') : '';
  const lines = text.split('\n').map((line) => line.trim());
  if (lines.some((line) => line.replaceAll('/', '') === store)) return [];
  await appendFile(path, `${text === '' || text.endsWith('\n') ? '' : '\n'}/${store}/\n`);
  return [path];
}
