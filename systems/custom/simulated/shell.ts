import { addAbortListener } from 'node:events';
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { maxResponseBytes } from '../response-limit.ts';
import { selectNamedVariables } from './program.ts';

/** How a shell command ended. */
export interface ShellResult {
  /** Null if a signal ended it. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

const maxSignal = 64;

/** Like `runShellCommand`, on the simulated machine of the clients. */
export async function runSimulatedCommand(
  line: string,
  network: VirtualNetwork,
  signal: AbortSignal,
): Promise<ShellResult> {
  const ended = Promise.withResolvers<number | null>();
  const parts = { 1: [] as Uint8Array[], 2: [] as Uint8Array[] };
  const lengths = { 1: 0, 2: 0 };
  const process = network.startProgram(
    {
      program: 'bash',
      args: ['-c', line],
      environment: selectNamedVariables(line),
      hasNoInput: true,
    },
    {
      output(bytes, fd) {
        parts[fd].push(bytes);
        lengths[fd] += bytes.length;
        if (lengths[fd] > maxResponseBytes) kill();
      },
      exit: ended.resolve,
    },
  );
  const kill = (): void => {
    process.kill();
    ended.resolve(null);
  };
  using _listener = addAbortListener(signal, kill);
  const code = await ended.promise;
  return {
    // As in a shell, the simulator adds the number of a signal to 128.
    code: code !== null && code > 128 && code <= 128 + maxSignal ? null : code,
    stdout: Buffer.concat(parts[1]).toString(),
    stderr: Buffer.concat(parts[2]).toString(),
  };
}
