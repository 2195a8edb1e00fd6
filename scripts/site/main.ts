// Runs dtest for the reports on the first page, so that they always show the present version.
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { root } from './contents.ts';

interface Example {
  readonly name: string;
  readonly command: string;
  readonly exitCode: number;
}

const examples: readonly Example[] = [
  {
    name: 'failure',
    command: 'run register --world sim --time 1s --rate 500 --seed 7 --reads local',
    exitCode: 1,
  },
  {
    name: 'benchmark',
    command: 'bench raft paxos chain --quick --time 1s --world local',
    exitCode: 0,
  },
];

const output = join(import.meta.dirname, 'public/reports');

async function generate({ name, command, exitCode }: Example, cwd: string): Promise<void> {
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
  const report = /^report +(.+)$/m.exec(result.stdout)?.[1];
  if (result.exitCode !== exitCode || report === undefined) {
    throw new Error(
      `expected a report and exit code ${exitCode} from "dtest ${command}", got ${result.exitCode}:\n${result.stdout}\n${result.stderr}`,
    );
  }
  // A report links to the files beside it.
  cpSync(dirname(join(cwd, report)), join(output, name), { recursive: true });
  writeFileSync(join(output, `${name}.txt`), `$ dtest ${command}\n${result.stdout}\n`);
}

const directory = realpathSync(mkdtempSync(join(tmpdir(), 'dtest-site-')));
try {
  rmSync(output, { recursive: true, force: true });
  mkdirSync(output, { recursive: true });
  for (const example of examples) await generate(example, directory);
} finally {
  rmSync(directory, { recursive: true });
}
