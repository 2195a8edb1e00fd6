import { execa } from 'execa';
import { join } from 'node:path';
import type { Assignment, Measurement } from './assignment.ts';

/** Loading a history of a million operations takes a gigabyte; a search may use some more. */
const heapMb = 12_288;

/** A measurement, or the reason why it failed. */
export type Attempt =
  | { readonly kind: 'measured'; readonly pass: Measurement }
  | { readonly kind: 'failed'; readonly reason: string };

/**
 * Runs one checker benchmark in a new Node.js process, so that neither memory nor compiled code is
 * shared. Returns the measurement, or the reason why the process failed or timed out.
 */
export async function measureInNewProcess(
  assignment: Assignment,
  timeoutMs: number,
): Promise<Attempt> {
  const result = await execa(
    process.execPath,
    ['--expose-gc', `--max-old-space-size=${heapMb}`, join(import.meta.dirname, 'main.ts')],
    {
      input: JSON.stringify(assignment),
      timeout: timeoutMs,
      killSignal: 'SIGKILL',
      reject: false,
      maxBuffer: 1e8,
    },
  );
  if (result.timedOut) return { kind: 'failed', reason: `no answer within ${timeoutMs / 1000} s` };
  if (result.failed) return { kind: 'failed', reason: findErrorLine(result.stderr) };
  return { kind: 'measured', pass: JSON.parse(result.stdout) as Measurement };
}

/** Extracts the line that describes the error from a stack trace or heap report. */
export function findErrorLine(errors: string): string {
  const lines = errors.split('\n').filter((line) => line.trim() !== '');
  return (
    lines.find((line) => /^\w*Error\b/.test(line)) ??
    lines.find((line) => /\berror\b/i.test(line)) ??
    lines.at(-1) ??
    'no word of what is wrong'
  );
}
