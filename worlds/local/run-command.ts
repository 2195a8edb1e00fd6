import { execa } from 'execa';

interface CommandOptions {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
}

/** Runs a program for a custom fault. Resolves with its output, or rejects with it if it fails. */
export async function runCommand(
  [file = '', ...parameters]: readonly string[],
  { cwd, env, signal }: CommandOptions,
): Promise<string> {
  // In its own group, it does not receive the Ctrl-C after which the fault still has to be healed.
  const result = await execa(file, parameters, {
    cwd,
    env,
    detached: true,
    reject: false,
    stdin: 'ignore',
    cancelSignal: signal,
    killSignal: 'SIGKILL',
  });
  if (!result.failed) return result.stdout.trim();
  const output = result.stderr.trim() || result.stdout.trim();
  throw new Error(output || (result.originalMessage ?? `exit code ${result.exitCode}`));
}
