import { execa, parseCommandString } from 'execa';
import type { Validity } from '../../../core/verdict.ts';
import type { HistoryFile } from './assignment.ts';
import { findErrorLine } from './fresh-process.ts';

/** One pass of another checker over the same files. */
export interface OtherPass {
  readonly cpuMs: number;
  readonly peakMb: number;
  /** In the order of the files. */
  readonly verdicts: readonly Validity[];
}

export type OtherAttempt =
  | { readonly kind: 'measured'; readonly pass: OtherPass }
  | { readonly kind: 'failed'; readonly reason: string };

export interface OtherOptions {
  /** Such as `my-checker --model {model} {file}`. */
  readonly command: string;
  readonly passes: number;
  readonly timeoutMs: number;
}

/**
 * Runs an external checker on history files, and returns its verdicts, CPU time and peak memory, or
 * why it failed. The command must print one JSON line per pass, such as `{"verdict": "valid",
 * "cpuMs": 1.5, "peakMb": 3}`, with an array of verdicts for several files (see
 * `docs/appendix/checker-speed.md`).
 */
export async function runOtherChecker(
  subjects: readonly HistoryFile[],
  { command, passes, timeoutMs }: OtherOptions,
): Promise<OtherAttempt> {
  const [program = '', ...rest] = expandCommand(command, subjects, passes);
  const result = await execa(program, rest, {
    timeout: timeoutMs,
    killSignal: 'SIGKILL',
    reject: false,
  });
  if (result.timedOut) return { kind: 'failed', reason: `no answer within ${timeoutMs / 1000} s` };
  if (result.failed)
    return { kind: 'failed', reason: findErrorLine(`${result.stderr}\n${result.message ?? ''}`) };
  return parseOutput(result.stdout, subjects.length);
}

/** Expands the placeholders of a command. `{file}` becomes one argument per file. */
export function expandCommand(
  command: string,
  subjects: readonly HistoryFile[],
  passes: number,
): readonly string[] {
  const first = subjects[0]?.options;
  const filled: Readonly<Record<string, readonly string[]>> = {
    '{file}': subjects.map(({ file }) => file),
    '{model}': [first?.model ?? subjects[0]?.checker ?? ''],
    '{failed-cas}': [first?.failedCas ?? 'drop'],
    '{passes}': [String(passes)],
  };
  return parseCommandString(command).flatMap((word) => filled[word] ?? [word]);
}

/**
 * Parses the verdicts, CPU time and peak memory of an external checker's last pass from its last
 * line of output. Returns a failure if that line is malformed.
 */
export function parseOutput(output: string, files: number): OtherAttempt {
  const line = output.trim().split('\n').at(-1) ?? '';
  const expected = `{"verdict", "cpuMs", "peakMb"} with ${files} verdicts on the last line`;
  const bad = (): OtherAttempt => ({ kind: 'failed', reason: `expected ${expected}, got ${line}` });
  let answer: Partial<Record<string, unknown>>;
  try {
    answer = JSON.parse(line) as Partial<Record<string, unknown>>;
  } catch {
    return bad();
  }
  const { verdict, cpuMs, peakMb } = answer;
  const verdicts: readonly unknown[] = Array.isArray(verdict) ? verdict : [verdict];
  if (typeof cpuMs !== 'number' || typeof peakMb !== 'number') return bad();
  if (verdicts.length !== files || !verdicts.every(isValidity)) return bad();
  return { kind: 'measured', pass: { cpuMs, peakMb, verdicts } };
}

function isValidity(value: unknown): value is Validity {
  return value === 'valid' || value === 'invalid' || value === 'unknown';
}
