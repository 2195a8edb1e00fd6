import { addAbortListener } from 'node:events';
import { execa } from 'execa';
import type { Node } from '../../core/cluster/cluster.ts';
import { killAfterExit } from '../../core/host/watchdog.ts';
import { maxResponseBytes } from './response-limit.ts';
import { type ShellResult, runSimulatedCommand } from './simulated/shell.ts';

/**
 * Runs a command line with Bash, where it sees the files of the nodes. It is killed with its
 * descendants when the signal aborts or it prints too much. Rejects only if Bash cannot be started.
 */
export async function runShellCommand(
  line: string,
  directory: string,
  signal: AbortSignal,
  { virtualNetwork, workspace }: Pick<Node, 'virtualNetwork' | 'workspace'> = {},
): Promise<ShellResult> {
  if (virtualNetwork !== undefined) return runSimulatedCommand(line, virtualNetwork, signal);
  const [file, ...args] = [...(workspace?.enter ?? []), 'bash', '-c', line];
  const child = execa(file, args, {
    cwd: workspace?.directory ?? directory,
    detached: true,
    stdin: 'ignore',
    buffer: false,
    reject: false,
  });
  killAfterExit(child.nodeChildProcess);
  const output = { stdout: '', stderr: '' };
  // execa's `cancelSignal` and `maxBuffer` would leave the descendants running.
  const kill = (): void => {
    try {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
    } catch {
      // The group has already exited.
    }
    child.stdout.destroy();
    child.stderr.destroy();
  };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (part: string) => {
      output[name] += part;
      if (output[name].length > maxResponseBytes) kill();
    });
  }
  using _listener = addAbortListener(signal, kill);
  const { exitCode = null, cause } = await child;
  if (child.pid === undefined) throw cause;
  return { code: exitCode, ...output };
}
