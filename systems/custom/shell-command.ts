import { spawn } from 'node:child_process';
import { killAfterExit } from '../../core/watchdog.ts';

/** How a shell command ended. */
export interface ShellResult {
  /** Null if a signal ended it. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const maxOutputLength = 100_000;

/**
 * Runs a command line with Bash. It is killed with its descendants when the signal aborts or it
 * prints too much. Rejects only if Bash cannot be started.
 */
export function runShellCommand(
  line: string,
  directory: string,
  signal: AbortSignal,
): Promise<ShellResult> {
  return new Promise((resolve, reject) => {
    const child = spawn('bash', ['-c', line], {
      cwd: directory,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    killAfterExit(child);
    const output = { stdout: '', stderr: '' };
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
        if (output[name].length > maxOutputLength) kill();
      });
    }
    signal.addEventListener('abort', kill);
    child.on('error', reject);
    child.on('close', (code) => {
      signal.removeEventListener('abort', kill);
      resolve({ code, ...output });
    });
    if (signal.aborted) kill();
  });
}
