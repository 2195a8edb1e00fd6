/* Carries out the commands of `setup` in the simulator, whose nodes no real process can reach. */
import type { VirtualNetwork } from '../../../core/simulation/virtual-network.ts';
import { splitPlainCommand } from '../plain-command.ts';
import type { ShellResult } from '../shell-command.ts';
import { type CurlStep, parseCurl, runCurl } from './curl.ts';

type SetupStep = { readonly kind: 'sleep'; readonly delayMs: number } | CurlStep;

/** Returns null unless a line is `sleep`, or one HTTP request with curl. */
export function parseSetupStep(line: string): SetupStep | null {
  const [program, ...args] = splitPlainCommand(line) ?? [];
  if (program === 'curl') return parseCurl(args);
  const isSleep = program === 'sleep' && /^\d+(?:\.\d+)?$/.test(args.join(' '));
  return isSleep ? { kind: 'sleep', delayMs: Number(args[0]) * 1000 } : null;
}

/** Carries out a line that `parseSetupStep` accepts, and reports the result that its command would. */
export async function runSimulatedCommand(
  line: string,
  network: VirtualNetwork,
  signal: AbortSignal,
): Promise<ShellResult> {
  const step = parseSetupStep(line);
  if (step === null) throw new Error(`expected curl or sleep in the simulator, got "${line}"`);
  if (step.kind === 'curl') return runCurl(step, network, signal);
  await network.clock.sleep(step.delayMs, signal);
  return { code: signal.aborted ? null : 0, stdout: '', stderr: '' };
}
