import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'vitest';
import {
  type StagingCluster,
  startStagingCluster,
} from '../worlds/existing/testing/staging-cluster.ts';
import { bin } from './testing/installation.ts';
import { openTerminal } from './testing/terminal.ts';

const system = './staging.system.mts';
const schedule = [{ fault: 'partition', nodes: ['n1'], at: '0s', for: '1s' }];
const commands = {
  try: ['try', system],
  run: ['run', 'rw', '-s', system, '--rate', '20', '-t', '1s', '--nemesis-file', 'faults.json'],
  'run of a custom fault':
    `run rw -s ${system} --rate 20 -t 2s --nemesis drain --nemesis-interval 1s`.split(' '),
  replay: ['replay', 'latest'],
  bench: `bench -s ${system} --nemesis partition -t 2s --rounds 1 --rate 20 --keys 5`.split(' '),
};

/** What happens while the first `cut` hook of a command is running, after the links have been cut. */
const events = {
  'nothing unusual': () => undefined,
  'a hook that throws': () => {
    throw new Error('ssh exited with 255');
  },
  'an uncaught exception': () => {
    throw new Error('uncaught in a timer');
  },
  SIGINT: (child: ChildProcess) => signal(child, 'SIGINT'),
  SIGTERM: (child: ChildProcess) => signal(child, 'SIGTERM'),
  'SIGINT and SIGTERM': async (child: ChildProcess) => {
    await signal(child, 'SIGINT');
    await signal(child, 'SIGTERM', /healing the cluster/);
  },
};

/** Sends a signal, and waits until dtest has acknowledged it. */
function signal(child: ChildProcess, name: NodeJS.Signals, reply = /Ctrl-C/): Promise<void> {
  return new Promise((acknowledge) => {
    child.stderr?.on('data', (chunk) => {
      if (reply.test(String(chunk))) acknowledge();
    });
    child.kill(name);
  });
}

async function runCommand(
  command: keyof typeof commands,
  event: keyof typeof events,
  { staging, cwd }: { readonly staging: StagingCluster; readonly cwd: string },
): Promise<{ readonly didCut: boolean; readonly output: string }> {
  using terminal = openTerminal();
  const env = { ...process.env, ...terminal.options.env, TMPDIR: cwd };
  const child = spawn(process.execPath, [bin, ...commands[command]], {
    cwd,
    env,
    stdio: [terminal.options.stdin, 'pipe', 'pipe'],
  });
  let output = '';
  let didCut = false;
  child.stdout?.on('data', (chunk) => (output += String(chunk)));
  child.stderr?.on('data', (chunk) => (output += String(chunk)));
  staging.onHook = async (hook) => {
    if (!['cut', 'drain'].includes(hook) || didCut) return;
    didCut = true;
    await events[event](child);
  };
  await once(child, 'close');
  return { didCut, output };
}

// `shrink --rerun` opens an existing cluster only through ordinary runs, and `campaign` has no such world.
it.concurrent.for([
  ['run of a custom fault', 'SIGINT'],
  ['try', 'nothing unusual'],
  ['try', 'a hook that throws'],
  ['try', 'SIGINT'],
  ['try', 'an uncaught exception'],
  ['run', 'a hook that throws'],
  ['run', 'SIGTERM'],
  ['run', 'SIGINT and SIGTERM'],
  ['replay', 'SIGINT'],
  ['bench', 'a hook that throws'],
  ['bench', 'SIGINT'],
] as const)(
  'dtest %s leaves an existing cluster healed after %s',
  async ([command, event], { expect }) => {
    await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-healing-'));
    await using staging = await startStagingCluster();
    const context = { staging, cwd: directory.path };
    await writeFile(join(directory.path, system), staging.systemSource);
    await writeFile(join(directory.path, 'faults.json'), JSON.stringify(schedule));
    if (command === 'replay') await runCommand('run', 'nothing unusual', context);

    const { didCut, output } = await runCommand(command, event, context);
    expect(didCut, output).toBe(true);
    expect([...staging.activeFaults], output).toEqual([]);
  },
);
