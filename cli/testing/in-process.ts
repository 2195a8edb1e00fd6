import { Console } from 'node:console';
import { Writable } from 'node:stream';
import { runCommandLine } from '../main.ts';

export interface CommandOutput {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

/**
 * Runs a command line in this process, which avoids the startup time of a subprocess. Calls must
 * not overlap.
 */
export async function inProcess(
  directory: string,
  args: readonly string[],
): Promise<CommandOutput> {
  const [from, exitCode] = [process.cwd(), process.exitCode];
  using captured = captureOutput();
  process.chdir(directory);
  process.exitCode = 0;
  try {
    await runCommandLine(args);
    return { exitCode: process.exitCode, ...captured.texts() };
  } finally {
    process.exitCode = exitCode;
    process.chdir(from);
  }
}

type Texts = Pick<CommandOutput, 'stdout' | 'stderr'>;

/** Captures standard output and standard error until it is disposed of. */
function captureOutput(): Disposable & { readonly texts: () => Texts } {
  const texts = { stdout: '', stderr: '' };
  const { console } = globalThis;
  const given = new Map<string, PropertyDescriptor | undefined>();
  for (const name of ['stdout', 'stderr'] as const) {
    const write = (chunk: Buffer, _: string, done: () => void): void => {
      texts[name] += chunk.toString();
      done();
    };
    given.set(name, Object.getOwnPropertyDescriptor(process, name));
    Object.defineProperty(process, name, {
      value: new Writable({ write, decodeStrings: true }),
      configurable: true,
    });
  }
  globalThis.console = new Console(process.stdout, process.stderr);
  return {
    texts: () => texts,
    [Symbol.dispose]() {
      globalThis.console = console;
      for (const [name, property] of given) Object.defineProperty(process, name, property ?? {});
    },
  };
}
