// Runs dtest for the reports on the first page, so that they always show the present version.
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { root } from './contents.ts';

interface Example {
  readonly name: string;
  readonly command: string;
  readonly exitCode: number;
  /** Its first group is the directory of the report, in the output. */
  readonly findReport: RegExp;
}

const examples: readonly Example[] = [
  {
    name: 'failure',
    command: 'campaign ./kv.system.ts --workloads rw --fail-fast',
    exitCode: 1,
    findReport: /^next +dtest replay (\S+)/m,
  },
  {
    name: 'benchmark',
    command: 'bench raft paxos chain --quick --time 1s --world local',
    exitCode: 0,
    findReport: /^report +(.+)\/[^/]+$/m,
  },
];

const output = join(import.meta.dirname, 'public/reports');

async function generate(
  { name, command, exitCode, findReport }: Example,
  cwd: string,
): Promise<void> {
  process.stderr.write(`dtest ${command}\n`);
  const result = await execa(
    process.execPath,
    [join(root, 'bin/dtest.js'), ...command.split(' ')],
    {
      cwd,
      env: { NO_COLOR: '1', GITHUB_ACTIONS: 'false' },
      reject: false,
    },
  );
  const report = findReport.exec(result.stdout)?.[1];
  if (result.exitCode !== exitCode || report === undefined) {
    throw new Error(
      `expected a report and exit code ${exitCode} from "dtest ${command}", got ${result.exitCode}:\n${result.stdout}\n${result.stderr}`,
    );
  }
  // A report links to the files beside it.
  cpSync(join(cwd, report), join(output, name), { recursive: true });
  // The totals of a campaign follow its bugs.
  const [bugs] = result.stdout.split('\n\ntested ');
  writeFileSync(join(output, `${name}.txt`), `$ dtest ${command}\n${bugs}\n`);
}

const directory = realpathSync(mkdtempSync(join(tmpdir(), 'dtest-site-')));
try {
  rmSync(output, { recursive: true, force: true });
  mkdirSync(output, { recursive: true });
  const system = /^```ts\n([^]*?)^```/m.exec(readFileSync(join(root, 'README.md'), 'utf8'))?.[1];
  cpSync(join(root, 'examples/key-value'), directory, { recursive: true });
  writeFileSync(join(directory, 'kv.system.ts'), system ?? '');
  for (const example of examples) await generate(example, directory);
} finally {
  rmSync(directory, { recursive: true });
}
