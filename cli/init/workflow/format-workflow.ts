import { join } from 'node:path';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import type { ManualSetup, Setup } from './toolchains.ts';

/** What a project's GitHub workflow does. */
export interface Workflow {
  /** The system file, relative to the project. */
  readonly system: string;
  /** The project, relative to the root of its repository. */
  readonly directory: string;
  /** The directory of the results. */
  readonly store: string;
  /** A campaign in the simulator, or else one real run. */
  readonly isSimulated: boolean;
  readonly toolchains: readonly Setup[];
  /** The programs of the nodes that are no part of the project, and that the user must install. */
  readonly programs: readonly string[];
  readonly build: readonly string[];
  /** The command that the project's packages install, or else a packed copy. Relative to the project. */
  readonly dtest: { readonly bin: string } | { readonly tarball: string };
}

/** Generates the YAML of a workflow, with comments for its reader. */
export function formatWorkflow(workflow: Workflow): string {
  const inProject = (path: string): string => JSON.stringify(join(workflow.directory, path));
  const steps = [
    '- uses: actions/checkout@v7',
    '# Another version may give a seed another run. These are the versions of the machine that wrote this file.',
    ...workflow.toolchains.flatMap(formatSetup),
    ...workflow.programs.flatMap(formatMissingProgram),
    ...formatScript('Build', workflow.build),
    ...formatScript('Install dtest', listInstallCommands(workflow)),
    ...(workflow.isSimulated ? installGdb : allowNamespaces),
    "# A canceled job signals only the step's own process, so `exec` lets dtest save its results.",
    ...formatTest(workflow),
    '- name: Keep the results',
    '  if: failure() || cancelled()',
    '  uses: actions/upload-artifact@v7',
    '  with:',
    '    name: dtest',
    '    retention-days: 14',
    `    path: ${inProject(workflow.store)}`,
  ];
  return `name: dtest
on:
  pull_request:
  push:
    branches: [main, master]

permissions:
  contents: read

defaults:
  run:
    working-directory: ${inProject('.')}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
${steps.map((line) => `      ${line}`).join('\n')}
`;
}

const installGdb = [
  '# GDB names the function of a native crash. Without it, a known crash is not recognized.',
  ...formatScript('Install GDB', ['sudo apt-get update -qq && sudo apt-get install -y -qq gdb']),
];

const allowNamespaces = [
  '# Ubuntu 24.04 restricts them. Local nodes need them for fixed ports, and most for partitions.',
  ...formatScript('Allow user namespaces', [
    'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0',
  ]),
];

function listInstallCommands({ dtest }: Workflow): readonly string[] {
  return 'tarball' in dtest
    ? [`npm install --prefix "$RUNNER_TEMP/dtest" "$PWD"/${shellQuote(dtest.tarball)}`]
    : [];
}

function formatTest({ system, store, isSimulated, dtest: source }: Workflow): readonly string[] {
  const dtest = `exec ${'bin' in source ? shellQuote(source.bin) : '"$RUNNER_TEMP"/dtest/node_modules/.bin/dtest'}`;
  const file = shellQuote(`./${system}`);
  return isSimulated
    ? [
        '# Fixed seeds repeat their runs, but those of a program can change with the runner and the day.',
        '# A known bug in dtest-bugs/ does not fail the job.',
        ...formatScript('Run the regression tests and a few seeds', [
          `${dtest} campaign --systems ${file} --seeds 1..30 --fail-fast --save 1 --store ${store} --quiet`,
        ]),
      ]
    : formatScript('Run under faults', [`${dtest} run --system ${file} --store ${store} --quiet`]);
}

function formatSetup(setup: Setup): readonly string[] {
  if ('command' in setup) return [`- run: ${setup.command}`];
  if ('check' in setup) return formatManualSetup(setup);
  const inputs = Object.entries(setup.inputs).map(([name, value]) => `    ${name}: '${value}'`);
  return [`- uses: actions/${setup.action}`, '  with:', ...inputs];
}

function formatManualSetup({ program, version, check }: ManualSetup): readonly string[] {
  const name = `${program} ${version}`;
  return formatOpenStep(name, check, `The build needs ${name}`);
}

function formatMissingProgram(program: string): readonly string[] {
  return formatOpenStep(program, `command -v ${shellQuote(program)}`, `The nodes run ${program}`);
}

/** The step fails unless the runner has a program, or the user installs it there. */
function formatOpenStep(name: string, check: string, reason: string): readonly string[] {
  const message = `::error::${reason}. Install it in .github/workflows/dtest.yml.`;
  return formatScript(JSON.stringify(`Install ${name}`), [
    '# Open: install the version that you test.',
    `${check} || { echo ${shellQuote(message)}; exit 1; }`,
  ]);
}

function formatScript(name: string, commands: readonly string[]): readonly string[] {
  if (commands.length === 0) return [];
  return [`- name: ${name}`, '  run: |', ...commands.map((command) => `    ${command}`)];
}
