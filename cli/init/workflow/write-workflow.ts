/* Writes the GitHub workflow of a project that has a system file. */
import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { isAbsolute, join, relative, resolve } from 'node:path';
import { execa } from 'execa';
import { installation } from '../../../core/host/package-root.ts';
import { findSystem } from '../../../plan/registry/find-system.ts';
import { whyWorldUnsupported } from '../../../plan/worlds/compatibility.ts';
import { listNativeCommands, needsLinux } from '../../../plan/worlds/needs-linux.ts';
import { containsPath } from '../../../core/host/contains-path.ts';
import { UsageError } from '../../../core/failure.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import { systemFileNames } from '../../shared/system-file.ts';
import { readProject } from '../sources/project.ts';
import { writeNamedFile } from '../../../core/host/files.ts';
import {
  findBuildCommands,
  findVirtualEnvironment,
  listEnvironmentCommands,
} from '../sources/build-steps.ts';
import { type Workflow, formatWorkflow } from './format-workflow.ts';
import { chooseStore, exemptFromIgnoring, findRepository, ignoreStore, isIgnored } from './git.ts';
import { findPackages } from './packages.ts';
import {
  type Toolchains,
  isOfToolchain,
  listCompilers,
  listPrograms,
  pinToolchains,
} from './toolchains.ts';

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
  /** What a runner lacks, and the user must add. */
  readonly open: readonly string[];
}

/** Writes the workflow, keeps `store/` out of Git, and copies dtest unless the project depends on it. */
export async function writeWorkflow(options: WorkflowOptions): Promise<WorkflowResult> {
  const { directory, force } = options;
  const file = findSystemFile(directory);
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
  // The runner has Linux, even if this machine does not.
  const isSimulated = whyWorldUnsupported(system, 'sim') === null || needsLinux(system);
  // dtest builds the images of a Compose project, and the package in `go`.
  const runsPrograms = whyWorldUnsupported(system, 'local') === null;
  const needsBuild = runsPrograms && system.launch.go === undefined;
  const { dtest, packageCommands, included } = await provideDtest(root, needsBuild, options);
  const started = [
    ...new Set(runsPrograms ? listNativeCommands(system).flatMap(listPrograms) : []),
  ];
  const isInProject = (program: string): boolean =>
    isAbsolute(program) ? containsPath(root, program) : program.includes('/');
  const ownPrograms = started
    .filter(isInProject)
    .map((each) => resolve(system.launch.cwd ?? directory, each));
  const environment = findVirtualEnvironment(ownPrograms);
  const project = readProject(directory);
  const build = [
    ...packageCommands,
    ...(environment === undefined ? [] : listEnvironmentCommands(relative(directory, environment))),
    ...(needsBuild ? findBuildCommands(project) : []),
  ];
  const tools = build.flatMap((command) => listPrograms(['sh', '-c', command]));
  const usesGo = (system.launch.go ?? system.launch.goClient) !== undefined;
  const toolchains = await pinToolchains(
    [
      'node',
      ...(usesGo ? ['go'] : []),
      ...tools,
      ...listCompilers(tools, project.paths),
      ...started,
    ],
    directory,
  );
  const programs = started.filter(
    (each) => !isInProject(each) && !isOfToolchain(each) && each !== process.execPath,
  );
  const inputs = [
    ...(build.length === 0 ? ownPrograms : []),
    ...(readTextFile(join(directory, file)).includes("'.env'") ? [join(directory, '.env')] : []),
  ];
  const open = [
    ...describeMissingPrograms(programs, toolchains),
    ...(environment === undefined || tools.includes('pip')
      ? []
      : [describeEmptyEnvironment(relative(directory, environment))]),
    ...(await describeIgnored(inputs, root)),
  ];
  const store = await chooseStore(directory);
  const workflow = formatWorkflow({
    system: file,
    store,
    directory: relative(root, directory),
    isSimulated,
    toolchains: toolchains.setups,
    programs,
    build,
    dtest,
  });
  await writeNamedFile(path, workflow);
  const written = new Set([path, ...included, ...(await ignoreStore(directory, store))]);
  return {
    written: [...written].map((each) => relative(directory, each)),
    command: isSimulated ? 'campaign' : 'run',
    build,
    open,
  };
}

function findSystemFile(directory: string): string {
  const file = systemFileNames.find((name) => existsSync(join(directory, name)));
  if (file !== undefined) return file;
  throw new UsageError(
    'expected dtest.system.ts in this directory, found none; run dtest init and dtest try first',
  );
}

interface DtestSource extends Pick<Workflow, 'dtest'> {
  /** They install the project's packages. */
  readonly packageCommands: readonly string[];
  /** The files that were written, so that the repository has dtest. */
  readonly included: readonly string[];
}

/** Gives the runner one copy of dtest: the project's dependency, or else a tarball in `.github/`. */
async function provideDtest(
  root: string,
  needsBuild: boolean,
  options: WorkflowOptions,
): Promise<DtestSource> {
  const { directory } = options;
  const { commands, dtest } = findPackages(directory, root);
  const { source } = dtest ?? {};
  const isOutside = source !== undefined && !containsPath(root, source);
  if (dtest !== undefined && !isOutside) {
    const included = source === undefined ? [] : await exemptFromIgnoring(source, root);
    return { dtest: { bin: relative(directory, dtest.bin) }, packageCommands: commands, included };
  }
  if (isOutside && needsBuild) {
    throw new UsageError(
      `expected dtest to be installed from a file in the repository, but package.json names ${source}, which a runner does not have; run npm install --save-dev "./$(npm pack ${shellQuote(source)})", and then dtest init --ci`,
    );
  }
  const tarball = await packDtest(join(root, '.github'), options);
  return {
    dtest: { tarball: relative(directory, tarball) },
    packageCommands: needsBuild ? commands : [],
    included: [tarball, ...(await exemptFromIgnoring(tarball, root))],
  };
}

function describeMissingPrograms(
  programs: readonly string[],
  { setups, unpinned }: Toolchains,
): string[] {
  return [
    ...setups
      .filter((each) => 'check' in each)
      .map(
        ({ program, version }) =>
          `the build needs ${program} ${version}, which a runner may lack; install it in the step of that name`,
      ),
    ...programs.map(
      (each) =>
        `the nodes run ${each}, which a runner may lack; install it in the step of that name`,
    ),
    ...unpinned.map(
      (each) =>
        `the version of ${each}, which this machine does not tell; add a step that installs one`,
    ),
  ];
}

function describeEmptyEnvironment(path: string): string {
  return `the packages in ${path}; list them in requirements.txt, and run dtest init --ci --force`;
}

async function describeIgnored(paths: readonly string[], root: string): Promise<string[]> {
  const items: string[] = [];
  for (const path of paths) {
    if (await isIgnored(path, root))
      items.push(
        `Git ignores ${relative(root, path)}, which the nodes need; add a step that creates it`,
      );
  }
  return items;
}

/** The registry has another package of this name, so a runner needs its own copy. */
async function packDtest(destination: string, { onProgress }: WorkflowOptions): Promise<string> {
  onProgress?.('packing dtest for the workflow');
  await mkdir(destination, { recursive: true });
  const flags = ['--silent', '--pack-destination', destination];
  const { stdout } = await execa('npm', ['pack', ...flags], { cwd: installation, lines: true });
  return join(destination, stdout.at(-1) ?? '');
}
