import { execa } from 'execa';
import { type Shell, createSession } from '../../links/shell.ts';
import { markedEnvironment } from '../run-mark.ts';
import { createToolEnvironment } from './support.ts';

/**
 * A shell that keeps a namespace alive while its node is down. It exits when its input
 * closes, so it never outlives dtest, and the kernel removes a namespace with its last process.
 */
export interface Holder extends AsyncDisposable {
  readonly pid: number;
  readonly shell: Shell;
}

/** Starts a shell behind a command prefix such as `unshare --net`, and waits until it responds. */
export async function startHolder(
  prefix: readonly string[],
  name: string,
  mark: string,
  timeoutMs: number,
): Promise<Holder> {
  const [file, ...args] = [...prefix, 'bash', '--norc', '--noprofile'];
  const child = execa(file, args, {
    // The terminal's Ctrl-C must not reach it, because faults are healed afterwards.
    detached: true,
    cwd: '/',
    env: { ...createToolEnvironment(), ...markedEnvironment(mark) },
    extendEnv: false,
    buffer: { stdout: false },
    reject: false,
  });
  const shell = createSession(child.stdin, child.stdout, name, timeoutMs);
  const stop = async (): Promise<void> => {
    shell.close();
    await child;
  };
  try {
    return { pid: Number(await shell.run('echo $$')), shell, [Symbol.asyncDispose]: stop };
  } catch (cause) {
    child.kill('SIGKILL');
    await stop();
    const { stderr } = await child;
    throw new Error(`expected to create ${name}, but: ${stderr.trim() || 'it did not respond'}`, {
      cause,
    });
  }
}
