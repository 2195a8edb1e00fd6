import { join } from 'node:path';
import { shellQuote } from '../../../core/host/shell-quote.ts';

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
  readonly usesGo: boolean;
  readonly usesPython: boolean;
  readonly build: readonly string[];
  /** The package of dtest, relative to the project. Absent if the project depends on dtest. */
  readonly tarball: string | undefined;
}

/** Generates the YAML of a workflow, with comments for its reader. */
export function formatWorkflow(workflow: Workflow): string {
  const inProject = (path: string): string => JSON.stringify(join(workflow.directory, path));
  const steps = [
    '- uses: actions/checkout@v7',
    ...formatAction('setup-node@v7', 'node-version: 24'),
    ...(workflow.usesGo ? formatAction('setup-go@v7', 'go-version: stable') : []),
    ...(workflow.usesPython ? formatAction('setup-python@v7', "python-version: '3.x'") : []),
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

function listInstallCommands({ tarball }: Workflow): readonly string[] {
  return tarball === undefined
    ? []
    : [`npm install --prefix "$RUNNER_TEMP/dtest" "$PWD"/${shellQuote(tarball)}`];
}

function formatTest({ system, store, isSimulated, tarball }: Workflow): readonly string[] {
  const dtest = `exec ${tarball === undefined ? '' : '"$RUNNER_TEMP"/dtest/'}node_modules/.bin/dtest`;
  const file = shellQuote(`./${system}`);
  return isSimulated
    ? [
        '# Fixed seeds give a commit the same verdict every time. A bug in dtest-bugs/ does not fail the job.',
        ...formatScript('Run the regression tests and a few seeds', [
          `${dtest} campaign --systems ${file} --seeds 1..30 --fail-fast --save 1 --store ${store} --quiet`,
        ]),
      ]
    : formatScript('Run under faults', [`${dtest} run --system ${file} --store ${store} --quiet`]);
}

function formatAction(action: string, input: string): readonly string[] {
  return [`- uses: actions/${action}`, '  with:', `    ${input}`];
}

function formatScript(name: string, commands: readonly string[]): readonly string[] {
  if (commands.length === 0) return [];
  return [`- name: ${name}`, '  run: |', ...commands.map((command) => `    ${command}`)];
}
